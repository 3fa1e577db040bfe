using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Filters;

public sealed class FilterTests(ITestOutputHelper output) : JournalTest(output)
{
    private IJournal Journal => Cluster.Get<IJournal>("a");

    [Fact]
    public async Task AFilterSeesEveryKindOfCall()
    {
        var seen = new ConcurrentQueue<string>();
        await StartIncomingAsync((call, next) =>
        {
            seen.Enqueue($"{call.Kind} {call.Service}/{call.Key}/{call.Method} {call.GetAttribute<ReadOnlyAttribute>() is not null}");
            return next(call);
        });

        await Journal.Send("a", "message");
        await Journal.Publish("a", "event");
        await Journal.StartTimer("timer");
        await Journal.Remind("reminder");
        await Journal.Stream(2_500).ToListAsync();
        Clock.Advance(TimeSpan.FromMinutes(1));
        await WaitForLinesAsync("a", 4);

        Assert.Subset(
            seen.ToHashSet(),
            new HashSet<string>
            {
                "Request journal/a/send False", "Request journal/a/lines True", "Message journal/a/write False", "Event journal/a/onNoted False",
                "Timer journal/a/write False", "Reminder journal/a/write False",
            });
        Assert.Single(seen, "Stream journal/a/stream True");
    }

    [Fact]
    public async Task AFilterCanReplaceArgumentsResultsAndStreams()
    {
        await StartIncomingAsync(async (call, next) =>
        {
            if (call.Method == "write")
            {
                call.SetArgument("text", call.GetArgument<string>("text").ToUpperInvariant());
                Assert.Equal(["X"], call.Arguments);
                Assert.Throws<ArgumentException>(() => call.SetArgument("text", 1));
            }

            await next(call);
            call.Result = call.Result switch { string line => $"[{line}]", IAsyncEnumerable<string> items => items.Take(1), var other => other };
        });

        Assert.Equal("[X by nobody]", await Journal.Write("x"));
        Assert.Equal(["X by nobody"], await Journal.Lines());
        Assert.Single(await Journal.Stream(5).ToListAsync());
    }

    [Fact]
    public async Task NothingIsStoredIfAFilterThrowsAfterTheMethod()
    {
        await StartIncomingAsync(async (call, next) =>
        {
            await next(call);
            if (call.Method != "lines")
            {
                throw MeshException.Forbidden("No.");
            }
        });

        var refusal = await Assert.ThrowsAsync<MeshException>(() => Journal.Write("x").AsTask());
        var stream = await Assert.ThrowsAsync<MeshException>(() => Journal.Stream(1).ToListAsync().AsTask());

        Assert.Equal(("forbidden", Outcome.Refused, Reason.Forbidden), (refusal.Code, refusal.Outcome, refusal.Reason));
        Assert.Equal(Reason.Forbidden, stream.Reason);
        Assert.Empty(await Journal.Lines());
    }

    [Fact]
    public async Task AFilterThatSwallowsAnExceptionDoesNotStoreTheFailedMethodsChanges()
    {
        await StartIncomingAsync(async (call, next) =>
        {
            try
            {
                await next(call);
            }
            catch (TimeoutException)
            {
                // The caller sees success.
            }
        });

        await Journal.WriteAndFail("x");

        Assert.Empty(await Journal.Lines());
    }

    [Theory]
    [InlineData(0, "without a valid result")]
    [InlineData(2, "twice")]
    public async Task AnIncomingFilterMustContinueOnceOrSupplyAResult(int times, string error)
    {
        await StartIncomingAsync(async (call, next) =>
        {
            for (var i = 0; i < (call.Method == "write" ? times : 1); i++)
            {
                await next(call);
            }
        });

        var failure = await Assert.ThrowsAsync<MeshException>(() => Journal.Write("x").AsTask());

        Assert.Contains(error, failure.Message, StringComparison.Ordinal);
        Assert.Empty(await Journal.Lines());
    }

    [Fact]
    public async Task AnOutgoingFilterCanSetTheContextAndCallAgain()
    {
        Behavior behavior = async (call, next) =>
        {
            call.SetContext(Acme);
            await next(call);
            if (call.Method == "write")
            {
                call.SetArgument("text", "again");
                await next(call);
            }
        };
        await StartAsync(1, mesh => AddJournal(mesh.AddOutgoingFilter<DelegateFilter>()), services => services.AddSingleton(behavior));

        Assert.Equal("again by acme", await Journal.Write("first"));
        Assert.Equal(["first by acme", "again by acme"], await Journal.Lines());
        Assert.Equal(Enumerable.Repeat("acme", 1_500), await Journal.Stream(1_500).ToListAsync());
    }

    [Fact]
    public async Task AFiltersScopeEndsWithItsCall()
    {
        Session? session = null;
        await StartIncomingAsync((call, next) =>
        {
            session = call.Services.GetRequiredService<Session>();
            return next(call);
        });

        await Journal.Write("x");

        Assert.True(session!.IsDisposed);
    }

    [Fact]
    public async Task AFilterThatTakesAScopedServiceFailsAtStartup()
    {
        var error = await Assert.ThrowsAsync<MeshConfigurationException>(
            () => StartAsync(1, mesh => AddJournal(mesh.AddFilter<ScopedFilter>()), services => services.AddScoped<Session>()));

        Assert.True(Mentions.Has(error.Message, "ScopedFilter", "Session", "MeshCall.Services"), error.Message);
    }

    private Task StartIncomingAsync(Behavior behavior) =>
        StartAsync(1, mesh => AddJournal(mesh.AddFilter<DelegateFilter>()), services => services.AddSingleton(behavior).AddScoped<Session>());

    private delegate ValueTask Behavior(MeshCall call, MeshCallDelegate next);

    private sealed class DelegateFilter(Behavior behavior) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => behavior(call, next);
    }

    private sealed class ScopedFilter(Session session) : IMeshFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => session.IsDisposed ? default : next(call);
    }

    private sealed class Session : IDisposable
    {
        public bool IsDisposed { get; private set; }

        public void Dispose() => IsDisposed = true;
    }
}
