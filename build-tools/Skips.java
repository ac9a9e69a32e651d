import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/// Fails if a test was skipped for a reason that no pattern expects. Arguments: the file of
/// patterns, then Surefire's XML reports.
void main(String[] arguments) throws Exception {
  List<Pattern> expected =
      Files.readAllLines(Path.of(arguments[0])).stream()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(Pattern::compile)
          .toList();
  var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
  int total = 0;
  int unexpected = 0;
  for (String report : Arrays.copyOfRange(arguments, 1, arguments.length)) {
    NodeList skips = parser.parse(new File(report)).getElementsByTagName("skipped");
    for (int i = 0; i < skips.getLength(); i++, total++) {
      var skip = (Element) skips.item(i);
      var test = (Element) skip.getParentNode();
      String line =
          "%s.%s: %s %s"
              .formatted(
                  test.getAttribute("classname"),
                  test.getAttribute("name"),
                  skip.getAttribute("message"),
                  skip.getTextContent().lines().findFirst().orElse(""));
      if (expected.stream().noneMatch(pattern -> pattern.matcher(line).find())) {
        IO.println("unexpected skip: " + line);
        unexpected++;
      }
    }
  }
  IO.println(
      "%d tests skipped, %d of them not listed in %s".formatted(total, unexpected, arguments[0]));
  System.exit(unexpected == 0 ? 0 : 1);
}
