package io.quorate.coordinator.cli.http;

/**
 * The answer to a request.
 *
 * @param coordinators the addresses of all coordinators; empty if there can be only one
 */
public record Reply(int status, String body, String coordinators) {}
