using System.Collections.Immutable;
using Mesh.Configuration;
using Mesh.Storage;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

/// <summary>What one tenant sends must neither reach nor block the keys of another tenant.</summary>
public sealed class TenantIsolationTests(ITestOutputHelper output) : JournalTest(output)
{
    [MeshService("wall")]
    public interface IWall
    {
        ValueTask Post(string key, string text);

        [On<Noted>]
        ValueTask OnNoted(Noted noted);

        [ReadOnly]
        ValueTask<ImmutableList<string>> Lines();
    }

    [MeshService("totals")]
    public interface ITotals
    {
        [On<Noted>(AllKeysTo = "all")]
        ValueTask Add(Noted noted);

        [ReadOnly]
        ValueTask<ImmutableList<string>> Lines();
    }

    private IMesh Globex => Cluster.WithContext(new Caller("globex"));

    [Fact]
    public async Task ForbiddenMessage_StrictOrder_IsParkedAtOnceAndBlocksNothing()
    {
        await StartAsync(1, mesh => mesh
            .AddFilter<ReceiverFilter>()
            .AddService<IJournal, JournalService>(journal => journal.MessageOrder = MessageOrder.Strict));

        await Cluster.WithContext(Acme).Get<IJournal>("acme/a").Send("globex/b", "foreign");
        await Globex.Get<IJournal>("globex/a").Send("globex/b", "own");

        Assert.Equal(["own by globex"], await WaitForLinesAsync(() => Globex.Get<IJournal>("globex/b").Lines()));
        var parked = Assert.Single(Cluster.Database.Tables.AllMail).Message;
        Assert.Equal((true, null, 1), (parked.State == WorkState.Failed, parked.Due, parked.Failures));
    }

    [Fact]
    public async Task ForbiddenEvent_WithoutAStore_DoesNotBlockLaterEvents()
    {
        await StartAsync(1, mesh => mesh.AddFilter<ReceiverFilter>().AddService<IWall, WallService>(), hocon: "mesh.state.store = memory");

        await Cluster.WithContext(Acme).Get<IWall>("acme/a").Post("globex/b", "foreign");
        await Cluster.Settle();
        await Globex.Get<IWall>("globex/a").Post("globex/b", "own");

        Assert.Equal(["own"], await WaitForLinesAsync(() => Globex.Get<IWall>("globex/b").Lines()));
    }

    [Theory]
    [InlineData("auto")]
    [InlineData("memory")]
    public async Task SendFilter_EventToAnotherTenant_IsRefusedWhileOwnEventsReachAllKeysTo(string store)
    {
        await StartAsync(
            1,
            mesh => mesh.AddFilter<SenderFilter>().AddService<IWall, WallService>().AddService<ITotals, WallService>(),
            hocon: store == "memory" ? "mesh.state.store = memory" : "");

        var refusal = await Assert.ThrowsAsync<MeshException>(
            () => Cluster.WithContext(Acme).Get<IWall>("acme/a").Post("globex/b", "foreign").AsTask());
        await Globex.Get<IWall>("globex/a").Post("globex/b", "own");

        Assert.Equal(Reason.Forbidden, refusal.Reason);
        Assert.Equal(
            "own", (await Cluster.Nodes[0].Services.GetRequiredService<IMesh>().ListenAfter<Noted>("globex/b", 0).FirstAsync()).Value.Text);
        Assert.Equal(["own"], await WaitForLinesAsync(() => Cluster.Get<ITotals>("all").Lines()));
    }

    /// <summary>The clock stands still, so no retry can have run.</summary>
    private static async Task<ImmutableList<string>> WaitForLinesAsync(Func<ValueTask<ImmutableList<string>>> read)
    {
        await Eventually.Async(async () => !(await read()).IsEmpty, () => "no line", TimeSpan.FromMinutes(1));
        return await read();
    }

    private static void ThrowIfForeign(IMeshContext<Caller> caller, string key)
    {
        if (caller.TryGetValue(out var known) && !key.StartsWith($"{known.Tenant}/", StringComparison.Ordinal))
        {
            throw MeshException.Forbidden("The key belongs to another tenant.");
        }
    }

    private sealed class ReceiverFilter(IMeshContext<Caller> caller) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
        {
            ThrowIfForeign(caller, call.Key);
            return next(call);
        }
    }

    private sealed class SenderFilter(IMeshContext<Caller> caller) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send) => ThrowIfForeign(caller, send.Key);
    }

    private sealed class WallService(IState<Journal> state, IEvents events) : IWall, ITotals
    {
        public ValueTask Post(string key, string text)
        {
            events.Publish(key, new Noted(text));
            return default;
        }

        public ValueTask OnNoted(Noted noted)
        {
            state.Value = new(state.Value.Lines.Add(noted.Text));
            return default;
        }

        public ValueTask Add(Noted noted) => OnNoted(noted);

        public ValueTask<ImmutableList<string>> Lines() => new(state.Value.Lines);
    }
}
