using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

/// <summary>An outgoing filter cannot undo a call, so its exception must not say that nothing was changed.</summary>
public sealed class OutgoingOutcomeTests(ITestOutputHelper output) : JournalTest(output)
{
    private delegate ValueTask Behavior(MeshCall call, MeshCallDelegate next);

    [MeshService("forwarder")]
    internal interface IForwarder
    {
        ValueTask Forward(string text);
    }

    private IJournal Journal => Cluster.Get<IJournal>("a");

    [Fact]
    public async Task Refusal_AfterAChange_KeepsItsTypeAndCodeButHasTheOutcomeReplied()
    {
        await StartAsync(RefuseAfter("write"));

        var failure = await Assert.ThrowsAsync<QuotaException>(() => Journal.Write("x").AsTask());

        Assert.Equal((Outcome.Replied, "quota"), (failure.Outcome, failure.Code));
        Assert.Single(await Journal.Lines());
    }

    [Fact]
    public async Task Refusal_AfterARead_StaysARefusal()
    {
        await StartAsync(RefuseAfter("lines"));

        Assert.Equal(Outcome.Refused, (await Assert.ThrowsAsync<QuotaException>(() => Journal.Lines().AsTask())).Outcome);
    }

    [Fact]
    public async Task Refusal_BeforeTheCall_StaysARefusal()
    {
        await StartAsync((_, _) => throw new QuotaException());

        Assert.Equal(Outcome.Refused, (await Assert.ThrowsAsync<QuotaException>(() => Journal.Write("x").AsTask())).Outcome);
    }

    [Fact]
    public async Task Refusal_AfterANestedChange_StillRefusesTheOuterCall()
    {
        await StartAsync(RefuseAfter("write"));

        var failure = await Assert.ThrowsAsync<MeshException>(() => Cluster.Get<IForwarder>("a").Forward("x").AsTask());

        Assert.Equal((Outcome.Refused, "quota"), (failure.Outcome, failure.Code));
    }

    [Fact]
    public async Task Refusal_WhileTheCallIsRunning_HasTheOutcomeUnknown()
    {
        var release = new TaskCompletionSource();
        Task? attempt = null;
        await StartAsync(
            (call, next) =>
            {
                attempt = next(call).AsTask();
                throw new QuotaException();
            },
            release.Task);

        var failure = await Assert.ThrowsAsync<QuotaException>(() => Cluster.Get<IForwarder>("a").Forward("wait").AsTask());
        release.SetResult();
        await attempt!;

        Assert.Equal(Outcome.Unknown, failure.Outcome);
    }

    private static Behavior RefuseAfter(string method) => async (call, next) =>
    {
        await next(call);
        if (call.Method == method)
        {
            throw new QuotaException();
        }
    };

    private Task StartAsync(Behavior behavior, Task? release = null) => StartAsync(
        1,
        mesh => AddJournal(mesh.AddService<IForwarder, Forwarder>().AddOutgoingFilter<DelegateFilter>()),
        services => services.AddSingleton(behavior).AddSingleton(new Gate(release ?? Task.CompletedTask)));

    private sealed record Gate(Task Release);

    private sealed class Forwarder(IMesh mesh, Gate gate) : IForwarder
    {
        public async ValueTask Forward(string text) => await (text == "wait" ? gate.Release : mesh.Get<IJournal>("a").Write(text).AsTask());
    }

    private sealed class DelegateFilter(Behavior behavior) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => behavior(call, next);
    }

    private sealed class QuotaException() : MeshException("quota", "The quota is used up.", Outcome.Refused, Reason.Unprocessable);
}
