package org.vexor.serve.dashboard;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Comparator;
import java.util.List;
import org.vexor.serve.stream.access.SubscriberInfo;

/// Builds the JSON of the dashboard topic `subscribers`: the number of stream subscriptions, and up
/// to [#MAX_LISTED] of them, by descending lag and then by descending age.
final class SubscribersJson {
  private static final int MAX_LISTED = 100;

  private SubscribersJson() {}

  static ObjectNode of(List<SubscriberInfo> subscribers) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("count", subscribers.size());
    ArrayNode list = json.putArray("list");
    subscribers.stream()
        .sorted(
            Comparator.comparingLong(SubscriberInfo::lagSlots)
                .thenComparing(SubscriberInfo::age)
                .reversed())
        .limit(MAX_LISTED)
        .forEach(
            subscriber ->
                list.addObject()
                    .put("name", subscriber.tokenName())
                    .put("address", subscriber.address())
                    .put("protocol", subscriber.protocol())
                    .put("ageSeconds", subscriber.age().toSeconds())
                    .put("lagSlots", subscriber.lagSlots())
                    .put("queuedBytes", subscriber.queuedBytes()));
    return json;
  }
}
