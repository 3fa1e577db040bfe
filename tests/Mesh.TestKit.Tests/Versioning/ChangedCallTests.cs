using System.Text;
using System.Text.Json.Serialization;
using Mesh.Tests.Support;
using Mesh.TypedServices;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Versioning;

/// <summary>Callers whose arguments and results have other members than the node's types.</summary>
public sealed class ChangedCallTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly ObservedCluster _test = new(output);

    [MeshService("bank")]
    public interface IBank<T>
    {
        ValueTask Pay(T payment);

        ValueTask<T> GetLast();

        [ReadOnly]
        IAsyncEnumerable<T> List();
    }

    [MeshService("teller")]
    public interface ITeller
    {
        ValueTask<long> GetAmount();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _test.StopAsync();

    [Fact]
    public async Task Call_MemberOfArgumentRenamed_IsRejected()
    {
        await _test.StartAsync(Add<Original>);

        await AssertRejectedAsync(() => Get<Renamed>().Pay(new(500)), "'payment.cents'", "'payment.amount'");
        await AssertRejectedAsync(() => Get<Nested>().Pay(new(new(500))), "'payment.sum'", "'payment.amount'");
    }

    [Fact]
    public async Task CallAndMessage_MemberWithADefaultRenamed_DoNotRunWithTheDefault()
    {
        await _test.StartAsync(Add<Renamed>);

        await AssertRejectedAsync(() => Get<Original>().Pay(new(500)), "'payment.amount'", "'payment.cents'");
        await _test.Cluster.SendAsync(messages => messages.To<IBank<Original>>("a").Send(bank => bank.Pay(new(500))));

        await AssertWaitsForAsync<Original>("Original { Amount = 500 }");
    }

    [Fact]
    public async Task Call_MemberOfResultRenamed_Throws()
    {
        await _test.StartAsync(Add<Original>);
        await Get<Original>().Pay(new(500));

        var result = await Assert.ThrowsAsync<MeshException>(() => Get<Renamed>().GetLast().AsTask());
        var stream = await Assert.ThrowsAsync<MeshException>(() => Get<Renamed>().List().ToListAsync().AsTask());

        Assert.Equal(("unreadable-reply", "unreadable-reply"), (result.Code, stream.Code));
        Mentions.All(result.Message, "'amount'", "'cents'");
    }

    [Fact]
    public async Task Call_MemberOnlyAdded_RunsInBothDirections()
    {
        await _test.StartAsync(Add<Original>);
        await Get<Extended>().Pay(new(500, Fee: 7));
        Assert.Equal(new(500), await Get<Extended>().GetLast());

        await _test.RedeployAsync(Add<Extended>);
        await Get<Original>().Pay(new(600));
        Assert.Equal(new(600), await Get<Original>().GetLast());
    }

    [Fact]
    public async Task Work_MemberAddedToATypeThatDisallowsUnknownMembers_IsRejectedOrWaits()
    {
        await _test.StartAsync(Add<Strict>);

        await AssertRejectedAsync(() => Get<Extended>().Pay(new(500, Fee: 7)), "'payment.fee'");
        await _test.Cluster.SendAsync(messages =>
        {
            messages.To<IBank<Extended>>("a").Send(bank => bank.Pay(new(1, 7)));
            messages.To<IBank<Extended>>("b").SendAfter(Minute, bank => bank.Pay(new(2, 7)));
            messages.Enqueue<IBank<Extended>>(bank => bank.Pay(new(3, 7)));
        });

        await AssertWaitsForAsync<Extended>("Extended { Amount = 1, Fee = 7 }", "Extended { Amount = 2, Fee = 7 }", "Extended { Amount = 3, Fee = 7 }");
    }

    [Theory]
    [InlineData("""{"payment":{"amount":500,"clientTime":17}}""", Reason.None)]
    [InlineData("""{"payment":{"amount":500,"fee":0,"tag":{"\ud800":1}}}""", Reason.None)]
    [InlineData("""{"payment":{"cents":500}}""", Reason.UnknownMethod)]
    public async Task HttpCall_ExtraProperty_IsRejectedOnlyInPlaceOfARequiredMember(string json, Reason expected)
    {
        await _test.StartAsync(Add<Extended>);

        var result = await _test.Cluster.Client.SendAsync(
            "bank", "a", TypedCall.ToPayload("pay", Encoding.UTF8.GetBytes(json)), new() { IsExternal = true });

        Assert.Equal(expected, result.Reason);
    }

    [Fact]
    public async Task RepeatedRequest_OldVersionCouldNotReadTheArguments_RunsOnTheNewVersion()
    {
        var options = new RequestOptions { RequestId = "first" };
        await _test.StartAsync(Add<Original>);
        var error = await Assert.ThrowsAsync<MeshException>(() => _test.Cluster.Get<IBank<Text>>("a", options).Pay(new("all")).AsTask());
        Assert.Equal(("bad-arguments", Outcome.Refused), (error.Code, error.Outcome));

        await _test.RedeployAsync(Add<Text>);
        await _test.Cluster.Get<IBank<Text>>("a", options).Pay(new("all"));

        Assert.Equal(["Text { Amount = all }"], _test.Calls.Received);
    }

    [Fact]
    public async Task RepeatedRequest_NestedCallMetUnreadableState_RunsAfterTheRollback()
    {
        var options = new RequestOptions { RequestId = "first" };
        await _test.StartAsync(Add<Original>);
        await Get<Original>().Pay(new(500));
        await _test.RedeployAsync(Add<Renamed>);
        var error = await Assert.ThrowsAsync<MeshException>(() => _test.Cluster.Get<ITeller>("t", options).GetAmount().AsTask());
        Assert.Equal(Outcome.HandlerFailed, error.Outcome);

        await _test.RedeployAsync(Add<Original>);

        Assert.Equal(500, await _test.Cluster.Get<ITeller>("t", options).GetAmount());
    }

    private static void Add<T>(MeshBuilder mesh)
        where T : class => mesh.AddService<IBank<T>, Bank<T>>().AddService<ITeller, Teller>();

    private IBank<T> Get<T>() => _test.Cluster.Get<IBank<T>>("a");

    private async Task AssertRejectedAsync(Func<ValueTask> call, params string[] members)
    {
        var error = await Assert.ThrowsAsync<MeshException>(async () => await call());

        Assert.Equal((Outcome.Rejected, Reason.UnknownMethod), (error.Outcome, error.Reason));
        Mentions.All(error.Message, members);
        Assert.Empty(_test.Calls.Received);
    }

    private async Task AssertWaitsForAsync<T>(params string[] expected)
        where T : class
    {
        await _test.AdvanceUntilAsync(() => _test.Alarms.Any(alarm => alarm.Kind == "calls-incompatible"), Minute);
        Assert.Empty(_test.Calls.Received);

        await _test.RedeployAsync(Add<T>);
        await _test.AdvanceUntilAsync(() => _test.Calls.Received.Count == expected.Length, Minute);
        Assert.Equal(expected, _test.Calls.Received.Order(StringComparer.Ordinal));
    }

    public sealed record Original(long Amount);

    public sealed record Renamed(long Cents = 30);

    public sealed record Nested(Renamed Sum);

    public sealed record Extended(long Amount, long Fee = 0);

    public sealed record Text(string Amount);

    [JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
    public sealed record Strict(long Amount);

    public sealed record Account<T>
        where T : class
    {
        public T? Last { get; init; }
    }

    private sealed class Bank<T>(IState<Account<T>> state, Calls calls) : IBank<T>
        where T : class
    {
        public ValueTask Pay(T payment)
        {
            state.Value = new() { Last = payment };
            return calls.Record($"{payment}");
        }

        public ValueTask<T> GetLast() => new(state.Value.Last!);

        public IAsyncEnumerable<T> List() => AsyncEnumerable.Repeat(state.Value.Last!, 1);
    }

    [ForwardRefusals]
    private sealed class Teller(IState<Account<Original>> state, IMesh mesh) : ITeller
    {
        public async ValueTask<long> GetAmount()
        {
            var last = await mesh.Get<IBank<Original>>("a").GetLast();
            state.Value = new() { Last = last };
            return last.Amount;
        }
    }
}
