using System.Collections.Concurrent;
using System.Diagnostics;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Events;

public sealed class EventTraceTests(ITestOutputHelper output) : NewspaperTests(output)
{
    [Fact]
    public async Task AnEventIsDeliveredInTheTraceOfItsPublisher()
    {
        var (trace, spans) = (ActivityTraceId.CreateRandom(), new ConcurrentQueue<Activity>());
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name.StartsWith("Mesh", StringComparison.Ordinal),
            Sample = (ref options) => options.TraceId == trace ? ActivitySamplingResult.AllDataAndRecorded : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var cluster = await StartAsync(isStored: true, nodes: 1);

        using (new Activity("test").SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded).Start())
        {
            Activity.Current!.TraceStateString = "ot=th:8";
            await cluster.Get<IPaper>("times").Print("one");
        }

        await UntilAsync(() => Task.FromResult(spans.Count(span => span.Kind == ActivityKind.Consumer) == 2));
        var (topic, archive) = (Find("process mesh-topics"), Find("process archive"));
        Assert.Equal(topic.SpanId, archive.ParentSpanId);
        Assert.Equal("ot=th:8", archive.TraceStateString);
        Assert.All([topic, archive], span => Assert.Equal("article-printed", span.GetTagItem("mesh.topic")));

        Activity Find(string name) => Assert.Single(spans, span => span.DisplayName == name);
    }
}
