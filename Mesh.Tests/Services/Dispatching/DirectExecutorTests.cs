using Akka.Actor;
using Mesh.Services;

namespace Mesh.Tests.Services;

public sealed class DirectExecutorTests()
    : ActorTest($"{DirectExecutorConfigurator.Dispatcher}.executor = \"Mesh.Services.DirectExecutorConfigurator, Mesh.Actors\"")
{
    private static readonly AsyncLocal<string?> Ambient = new();

    [Fact]
    public async Task AnIdleActorRunsOnTheThreadThatBringsItsMessage()
    {
        var thread = 0;
        var actor = await StartAsync(_ => thread = Environment.CurrentManagedThreadId);

        await UntilAsync(() =>
        {
            DirectExecutor.Tell(actor, "a");
            return thread == Environment.CurrentManagedThreadId;
        });
    }

    [Fact]
    public async Task ABusyActorKeepsItsOrderAndNobodyWaits()
    {
        using var free = new ManualResetEventSlim();
        using var begun = new ManualResetEventSlim();
        var (messages, done) = (new List<object>(), new TaskCompletionSource());
        var actor = await StartAsync(message =>
        {
            begun.Set();
            free.Wait(Patience);
            messages.Add(message);
            if (messages.Count == 3)
            {
                done.SetResult();
            }
        });
        var first = Task.Run(() => DirectExecutor.Tell(actor, 1));
        Assert.True(begun.Wait(Patience));

        DirectExecutor.Tell(actor, 2);
        DirectExecutor.Tell(actor, 3);
        Assert.Empty(messages);
        free.Set();

        await done.Task.WaitAsync(Patience);
        await first;
        Assert.Equal([1, 2, 3], messages);
    }

    [Fact]
    public async Task OneActorMayAskAnotherOnTheSameThread()
    {
        var (inner, outer) = (0, 0);
        var second = await StartAsync(_ => inner = Environment.CurrentManagedThreadId);
        var first = await StartAsync(message =>
        {
            DirectExecutor.Tell(second, message);
            outer = Environment.CurrentManagedThreadId;
        });

        await UntilAsync(() =>
        {
            DirectExecutor.Tell(first, "a");
            return (inner, outer) == (Environment.CurrentManagedThreadId, Environment.CurrentManagedThreadId);
        });
    }

    [Fact]
    public async Task WhatBelongsToTheCallerStaysWithIt()
    {
        string? seen = "none";
        var actor = await StartAsync(_ => (seen, Ambient.Value) = (Ambient.Value, "the actor's"));

        await UntilAsync(() =>
        {
            Ambient.Value = "the caller's";
            DirectExecutor.Tell(actor, "a");
            Assert.Equal("the caller's", Ambient.Value);
            return seen is null;
        });
    }

    [Fact]
    public async Task ACallerWithAContextOfItsOwnLendsItToNoActor()
    {
        var ran = new TaskCompletionSource<SynchronizationContext?>();
        var actor = await StartAsync(_ => ran.SetResult(SynchronizationContext.Current));
        var before = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(new SynchronizationContext());
        try
        {
            DirectExecutor.Tell(actor, "a");
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(before);
        }

        Assert.Null(await ran.Task.WaitAsync(Patience));
    }

    private async Task<IActorRef> StartAsync(Action<object> handle)
    {
        var actor = Sys.ActorOf(Props.Create(() => new Handler(handle)).WithDispatcher(DirectExecutorConfigurator.Dispatcher));
        await actor.Ask<ActorIdentity>(new Identify(null), Patience);
        return actor;
    }

    /// <summary>
    /// Repeats this on a thread of the pool, which has no context as those of tests have: an actor is not idle yet when it has just
    /// answered.
    /// </summary>
    private static Task UntilAsync(Func<bool> isSo) => Task.Run(() => WaitUntil(isSo));

    private sealed class Handler(Action<object> handle) : UntypedActor
    {
        protected override void OnReceive(object message) => handle(message);
    }
}
