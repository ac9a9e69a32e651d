# Sets $jdk to the JDK that the launcher uses. The script that sources this file defines fail().
jdk=$(. "$(dirname "${BASH_SOURCE[0]}")/../packaging/java.sh" && find_jdk) ||
  fail "no JDK 25 or newer found; install one, or set JAVA_HOME"
