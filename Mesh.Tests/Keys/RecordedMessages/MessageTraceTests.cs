using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Tests.Background;

namespace Mesh.Tests.Keys;

/// <summary>The spans of messages that were sent by a recorded request.</summary>
public sealed class MessageTraceTests : IAsyncLifetime, IDisposable
{
    private readonly ConcurrentQueue<Activity> _ended = [];
    private readonly ActivityListener _listener;
    private MailRig _rig = null!;

    public MessageTraceTests()
    {
        _listener = new()
        {
            ShouldListenTo = source => source.Name == MeshTraces.SourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ended.Enqueue,
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public async Task InitializeAsync() => _rig = await MailRig.StartAsync();

    public async Task DisposeAsync() => await _rig.DisposeAsync();

    public void Dispose() => _listener.Dispose();

    [Theory]
    [InlineData(false, "replied", ActivityStatusCode.Unset)]
    [InlineData(true, "handler-failed", ActivityStatusCode.Error)]
    public async Task ADeliveryIsLinkedToTheSpanThatHasSentTheMessage(bool fails, string outcome, ActivityStatusCode status)
    {
        Activity? inside = null;
        _rig.OnDeposit = (_, _) =>
        {
            inside = Activity.Current;
            return fails ? throw new TimeoutException("as asked") : Task.CompletedTask;
        };
        var sender = await PayAsync(ActivityTraceFlags.Recorded);

        await _rig.Activate("b").Look();

        var delivery = Assert.Single(_ended, span => span.TraceId == sender.TraceId);
        Assert.Same(delivery, inside);
        Assert.Equal(("process account", ActivityKind.Consumer, status), (delivery.DisplayName, delivery.Kind, delivery.Status));
        Assert.Equal(sender.SpanId, delivery.ParentSpanId);
        Assert.Equal(sender.SpanId, Assert.Single(delivery.Links).Context.SpanId);
        Assert.Equal(
            ["mesh.node=node1", $"mesh.outcome={outcome}", "mesh.service=account", "messaging.destination.name=account", "messaging.operation.name=process",
                "messaging.operation.type=process", "messaging.system=mesh"],
            delivery.TagObjects.Where(tag => tag.Key is not ("error.type" or "messaging.message.id"))
                .Select(tag => $"{tag.Key}={tag.Value}").Order(StringComparer.Ordinal));
        Assert.Equal(fails ? "System.TimeoutException" : null, delivery.GetTagItem("error.type"));
        Assert.Matches("^[0-9]+$", (string?)delivery.GetTagItem("messaging.message.id"));
    }

    [Theory]
    [InlineData("ot=th:8,vendor=a", "ot=th:8,vendor=a")]
    [InlineData("a=\",\"cents\":9,\"b\":\"", null)]
    [InlineData("a=\\", null)]
    [InlineData(null, null)]
    public async Task Delivery_SenderHasATraceState_KeepsItUnlessItNeedsEscaping(string? state, string? expected)
    {
        var sender = await PayAsync(ActivityTraceFlags.Recorded, state);

        await _rig.Activate("b").Look();

        Assert.Equal(expected, Assert.Single(_ended, span => span.TraceId == sender.TraceId).TraceStateString);
        Assert.Equal("\"1: 1\"", await _rig.Activate("b").Ask("show"));
    }

    [Fact]
    public async Task AMessageOfARequestThatIsNotRecordedHasNone()
    {
        var sender = await PayAsync(ActivityTraceFlags.None);

        await _rig.Activate("b").Look();

        Assert.DoesNotContain(_ended, span => span.TraceId == sender.TraceId);
        Assert.Equal("\"1: 1\"", await _rig.Activate("b").Ask("show"));
    }

    [Theory]
    [InlineData(null, "{")]
    [InlineData("""{"own":true}""", """{"own":true,""")]
    public void AddCurrent_RecordedSpan_IsTheLastMemberOfTheEnvelope(string? envelope, string start)
    {
        using var span = new Activity("request").SetIdFormat(ActivityIdFormat.W3C);
        span.ActivityTraceFlags = ActivityTraceFlags.Recorded;
        span.Start();

        var message = new OutgoingMessage(new("account", "b"), "deposit", [.. "{}"u8])
        {
            Envelope = envelope is null ? null : Encoding.UTF8.GetBytes(envelope),
        };

        var sent = Assert.Single(MessageTrace.AddCurrent([message]));

        Assert.Equal($"{start}\"trace\":\"{span.Id}\"}}", Encoding.UTF8.GetString(sent.Envelope!));
        Assert.Equal(span.SpanId, MessageTrace.FindSenderSpan(sent.Envelope)?.SpanId);
        Assert.Same(message.Body, sent.Body);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"reminder":"a"}""")]
    [InlineData("""{"trace":"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-0"}""")]
    [InlineData("""{"trace":"00-00000000000000000000000000000000-b7ad6b7169203331-01"}""")]
    [InlineData("""{"reminder":"\"trace\":\"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"}""")]
    public void FindSenderSpan_NoValidTrace_ReturnsNull(string envelope) => Assert.Null(MessageTrace.FindSenderSpan(Encoding.UTF8.GetBytes(envelope)));

    private async Task<Activity> PayAsync(ActivityTraceFlags flags, string? state = null)
    {
        using var request = new Activity("request").SetIdFormat(ActivityIdFormat.W3C);
        request.ActivityTraceFlags = flags;
        request.TraceStateString = state;
        request.Start();
        Assert.Equal("", await _rig.Activate("a").Ask("transfer", """{"to":"b","cents":1}"""));
        return request;
    }
}
