using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Mesh.Background;
using Mesh.Keys;
using Mesh.Routing;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Tests.Keys;

/// <summary>A stream on the node that makes its items, whatever its caller does.</summary>
public sealed class OpenStreamTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly FakeTimeProvider _clock = new();
    private readonly OpenStreams _streams;
    private int _made;
    private int _released;

    public OpenStreamTests() => _streams = new OpenStreams("node1", _clock);

    [Fact]
    public async Task NoMoreIsMadeThanItsCallerAskedFor()
    {
        var page = await ReadAsync(Open(Numbers(1_000_000)));
        var made = _made;

        Assert.InRange(made, 100, 2_000);
        Assert.Equal(Enumerable.Range(0, page.Items.Length), page.Items);
        Assert.Equal(page.Items.Length, (await ContinueAsync(page.Next!)).Items[0]);
        Assert.InRange(_made, made + 1, 2 * made);
    }

    [Fact]
    public async Task NoPartIsLargerThanAReplyMayBe()
    {
        var stream = Open(Numbers(2_000));
        stream.MaxReplyBytes = 1_024;
        var replies = new List<Reply> { await _streams.BeginAsync(stream, Origin, Patience, default) };
        while (Read(replies[^1]).Next is { } next)
        {
            replies.Add(await _streams.ContinueAsync(default, new StreamRequest(next, IsStop: false), Patience, default));
        }

        Assert.InRange(replies.Max(reply => reply.Payload.Length), 900, 1_024);
        Assert.Equal(Enumerable.Range(0, 2_000), replies.SelectMany(reply => Read(reply).Items));
    }

    [Fact]
    public async Task APartThatIsAskedForAgainIsNotTheOneAfterIt()
    {
        var first = await ReadAsync(Open(Numbers(5_000)));
        var second = await ContinueAsync(first.Next!);

        var again = await _streams.ContinueAsync(default, new StreamRequest(first.Next!, IsStop: false), Patience, default);

        Assert.Contains("stream-lost", again.Detail, StringComparison.Ordinal);
        Assert.Equal(second.Items[^1] + 1, (await ContinueAsync(second.Next!)).Items[0]);
        await _streams.ContinueAsync(default, new StreamRequest(first.Next!, IsStop: true), Patience, default); // a stale id still stops the stream
        Assert.Equal(1, _released);
    }

    [Fact]
    public async Task StreamId_NamesItsNode()
    {
        var (one, other) = (await ReadAsync(Open(Numbers(5_000))), await ReadAsync(Open(Numbers(5_000))));

        Assert.Equal(NodeTag.Of("node1"), new StreamRequest(one.Next!, IsStop: false).Node);
        Assert.NotEqual(one.Next, other.Next);
        Assert.True(Guid.TryParseExact(one.Next, "N", out _));
        Assert.All(["", "a", "no digits at all"], id => Assert.Equal(NodeTag.None, new StreamRequest(id, IsStop: false).Node));
    }

    [Fact]
    public async Task AStreamThatNobodyReadsEnds()
    {
        var page = await ReadAsync(Open(Numbers(1_000_000)));
        _clock.Advance(OpenStreams.MaxIdle);

        await Eventually.Async(() => _released == 1, () => "it goes on", TimeSpan.FromSeconds(20));
        var reply = await _streams.ContinueAsync(default, new StreamRequest(page.Next!, IsStop: false), Patience, default);
        Assert.Contains("stream-lost", reply.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task IsFullFor_OneCallerHasAllStreams_AdmitsOtherCallersUpToTheReserve()
    {
        var streams = new OpenStreams("node1", _clock) { MaxStreams = 20 };
        var (anna, ben) = (Guid.NewGuid(), Guid.NewGuid());

        Assert.Equal(20, await OpenAllAsync(anna));
        Assert.Equal(2, await OpenAllAsync(ben));

        async Task<int> OpenAllAsync(Guid caller)
        {
            var opened = 0;
            for (; !streams.IsFullFor(caller); opened++)
            {
                await streams.BeginAsync(Open(Numbers(1_000_000)), Origin with { Caller = caller }, Patience, default);
            }

            return opened;
        }
    }

    [Fact]
    public async Task APartWithoutItemsComesInTime()
    {
        var part = _streams.BeginAsync(Open(Never()), Origin, Patience, default).AsTask();
        Assert.False(part.IsCompleted);
        _clock.Advance(Patience);

        var page = Read(await part);
        Assert.Empty(page.Items);
        await _streams.ContinueAsync(default, new StreamRequest(page.Next!, IsStop: true), Patience, default);
        Assert.Equal(1, _released);
    }

    [Fact]
    public async Task ACallerThatCancelsEndsIt()
    {
        using var caller = new CancellationTokenSource();
        var part = _streams.BeginAsync(Open(Never()), Origin, Patience, caller.Token).AsTask();
        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => part);
        await Eventually.Async(() => _released == 1, () => "it goes on", TimeSpan.FromSeconds(20));
    }

    [Theory]
    [InlineData("""{"$next":"a"}""", "a", false)]
    [InlineData("""{"$stop":"b"}""", "b", true)]
    [InlineData("""{"range":{"$next":"inner"},"$next":"c"}""", "c", false)]
    [InlineData("""{"count":1}""", null, false)]
    [InlineData("""{"$next":1}""", null, false)]
    [InlineData("""{"$next":""", null, false)]
    [InlineData("{}", null, false)]
    [InlineData("", null, false)]
    public void OnlyACallThatNamesAStreamContinuesOne(string json, string? id, bool isStop) =>
        Assert.Equal(id is null ? null : new StreamRequest(id, isStop), StreamRequest.Of(Encoding.UTF8.GetBytes(json)));

    private OpenStream<int> Open(IAsyncEnumerable<int> items) => new(
        items,
        new CancellationTokenSource(),
        () =>
        {
            Interlocked.Increment(ref _released);
            return default;
        },
        _clock,
        new(ContractJson.Options));

    private static StreamOrigin Origin { get; } =
        CreateOrigin(ServiceClass.Read(BuiltInFeatures.All, typeof(INumbers), typeof(NumberService)).Class!);

    private static StreamOrigin CreateOrigin(ServiceClass service) =>
        new(new PreparedMethod(service, service.Contract.Methods[0]).FindAnswer, Key: null, Caller: Guid.Empty, Context: null);

    private async Task<StreamPage<int>> ReadAsync(OpenStream stream) => Read(await _streams.BeginAsync(stream, Origin, Patience, default));

    private async Task<StreamPage<int>> ContinueAsync(string id) =>
        Read(await _streams.ContinueAsync(default, new StreamRequest(id, IsStop: false), Patience, default));

    private static StreamPage<int> Read(Reply reply) =>
        JsonSerializer.Deserialize<StreamPage<int>>(reply.Payload.Span, ContractJson.Options)!;

    private async IAsyncEnumerable<int> Numbers(int count)
    {
        for (var i = 0; i < count; i++)
        {
            _made++;
            yield return i;
        }

        await Task.CompletedTask;
    }

    private static async IAsyncEnumerable<int> Never([EnumeratorCancellation] CancellationToken cancellation = default)
    {
        await Task.Delay(Timeout.Infinite, cancellation);
        yield return 0;
    }

    [MeshService("numbers")]
    public interface INumbers
    {
        [ReadOnly]
        IAsyncEnumerable<int> Read();
    }

    private sealed class NumberService : INumbers
    {
        public IAsyncEnumerable<int> Read() => AsyncEnumerable.Empty<int>();
    }
}
