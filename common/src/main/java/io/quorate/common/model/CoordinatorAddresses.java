package io.quorate.common.model;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the list with which a coordinator tells its clients about all coordinators. Commas separate
 * the addresses, and the active one is first.
 */
public final class CoordinatorAddresses {
  public static final String HEADER = "quorate-coordinators";
  public static final int MOST = 9;

  /**
   * The HTTP status of a coordinator that has not looked at a request, because it is not active.
   */
  public static final int NOT_ACTIVE = 421;

  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:\\[[0-9a-fA-F:.]{2,45}]|[A-Za-z0-9][A-Za-z0-9.-]{0,252}):([1-9][0-9]{0,4})");

  private CoordinatorAddresses() {}

  /** True for HOST:PORT. */
  public static boolean isValid(String address) {
    Matcher parts = ADDRESS.matcher(address);
    return parts.matches() && Integer.parseInt(parts.group(1)) < 65536;
  }

  /** Leaves out what is not valid. */
  public static List<String> parse(String list) {
    return Stream.of(list.split(",", MOST + 1))
        .limit(MOST)
        .filter(CoordinatorAddresses::isValid)
        .distinct()
        .toList();
  }
}
