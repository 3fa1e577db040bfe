using System.Collections.Concurrent;
using Mesh.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

public sealed class ChosenJobIdTests(ITestOutputHelper output) : JobClusterTest(output)
{
    private static readonly string[] Ids = ["failed", "retrying", "scheduled", "running", "queued"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_IdIsTakenInEachState_RunsInPlaceOfTheJobOrAfterItsAttempt(bool isStateful)
    {
        await StartJobsInEachStateAsync(isStateful);

        await SendAsync(messages => Array.ForEach(Ids, id => messages.Job<IReports>(id).Enqueue(reports => reports.Run("newer"))));
        await ReleaseAsync();
        await PassAsync(Hour);

        Assert.Equal(Ids.Select(_ => "newer"), Work.Started);
        Assert.True(IsLogged("Failed job replaced"));

        await EnqueueWithIdAsync("running", "again");
        Assert.Equal("again", Work.Started.Last());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task CancelAndEnqueue_IdIsTakenInEachState_ReplacesTheJob(bool isStateful)
    {
        await StartJobsInEachStateAsync(isStateful);

        await SendAsync(messages => Array.ForEach(Ids, id =>
        {
            messages.Job<IReports>(id).Cancel();
            messages.Job<IReports>(id).Enqueue(reports => reports.Run("new"));
        }));
        await ReleaseAsync();

        Assert.Equal(Ids.Select(_ => "new"), Work.Started);
        await Assert.AllAsync(Ids, id => AssertJobAsync(id, MeshJobState.Succeeded, attempts: 1));
        Assert.Empty(Cluster.Database.Tables.AllMail);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Enqueue_FromTheJobWithThatId_RunsAfterItWithOrWithoutACancellation(bool isStateful)
    {
        await StartReportsAsync(isStateful);

        await EnqueueWithIdAsync("a", "enqueue a");
        await EnqueueWithIdAsync("b", "replace b");
        await Cluster.WaitUntilIdleAsync();

        Assert.Equal(["enqueue a", "successor", "replace b", "successor"], Work.Started);
        await AssertJobAsync("a", MeshJobState.Succeeded);
        await AssertJobAsync("b", MeshJobState.Succeeded);
    }

    [Fact]
    public async Task Job_OfAnotherTenant_CannotBeFoundBlockedOrCanceled()
    {
        await StartReportsAsync(configure: builder => builder.AddContext<Tenant>().AddFilter<TenantFilter>());
        var mesh = Cluster.Nodes[0].Services.GetRequiredService<IMesh>();
        var (acme, globex) = (mesh.WithContext(new Tenant("acme")), mesh.WithContext(new Tenant("globex")));
        string[] guesses = ["welcome/17", "acme/welcome/17"];

        await acme.SendAsync(messages => Schedule(messages, "welcome/17", "acme"));
        await Cluster.Settle();
        await Assert.AllAsync(guesses, async id => Assert.Equal("acme/welcome/17", (await acme.FindJobAsync<IReports>(id))?.Id));
        await Assert.AllAsync(guesses, async id => Assert.Null(await globex.FindJobAsync<IReports>(id)));

        await globex.SendAsync(messages => Array.ForEach(guesses, id => messages.Job<IReports>(id).Cancel()));
        await globex.SendAsync(messages => Schedule(messages, "welcome/18", "globex"));
        await globex.SendAsync(messages => Schedule(messages, "acme/welcome/18", "globex"));
        await acme.SendAsync(messages => Schedule(messages, "welcome/18", "acme"));
        await Cluster.AdvanceAsync(Hour);

        Assert.Equal(["acme", "acme", "globex", "globex"], Work.Started.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task CancelJobAsync_WithATenantFilter_StopsOnlyTheTenantsOwnJob()
    {
        await StartReportsAsync(configure: builder => builder.AddContext<Tenant>().AddFilter<TenantFilter>());
        var (acme, globex) = (Cluster.WithContext(new Tenant("acme")), Cluster.WithContext(new Tenant("globex")));
        var tokens = new ConcurrentQueue<CancellationToken>();
        Work.Run = (_, cancellationToken) =>
        {
            tokens.Enqueue(cancellationToken);
            return Gate.Task.WaitAsync(cancellationToken);
        };
        var generated = await acme.EnqueueAsync<IReports>(reports => reports.Run("hold"));
        await acme.SendAsync(messages => messages.Job<IReports>("export").Enqueue(reports => reports.Run("hold")));
        await globex.SendAsync(messages => messages.Job<IReports>("export").Enqueue(reports => reports.Run("hold")));
        await WaitUntilAsync(() => tokens.Count == 3);

        Assert.True(await globex.CancelJobAsync<IReports>("export"));
        await WaitUntilAsync(async () => await globex.FindJobAsync<IReports>("export") is { State: MeshJobState.Canceled });
        Assert.False(await globex.CancelJobAsync<IReports>("export"));
        Assert.False(await globex.CancelJobAsync<IReports>("acme/export"));
        await Assert.ThrowsAsync<MeshException>(() => globex.CancelJobAsync<IReports>(generated).AsTask());

        Assert.Single(tokens, token => token.IsCancellationRequested);
        await AssertJobAsync("globex/export", MeshJobState.Canceled);
        await AssertJobAsync("acme/export", MeshJobState.Running);
        await AssertJobAsync(generated, MeshJobState.Running);
    }

    [Fact]
    public async Task ChosenId_CallerHasAnIdentityAndNoFilterChoosesPrefixes_IsRefused()
    {
        await StartReportsAsync(configure: builder => builder.AddContext<Tenant>());
        var acme = Cluster.WithContext(new Tenant("acme"));
        await SendAsync(messages => Schedule(messages, "invoice/1", "without identity"));
        Func<Task>[] uses =
        [
            () => acme.SendAsync(messages => Schedule(messages, "invoice/1", "job")).AsTask(),
            () => acme.SendAsync(messages => messages.Job<IReports>("invoice/1").Cancel()).AsTask(),
            () => acme.FindJobAsync<IReports>("invoice/1").AsTask(),
            () => acme.CancelJobAsync<IReports>("invoice/1").AsTask(),
        ];

        await Assert.AllAsync(uses, async use =>
            Mentions.All((await Assert.ThrowsAsync<InvalidOperationException>(use)).Message, "IMeshSendFilter.GetJobKeyPrefix", "empty string"));

        await AssertJobAsync("invoice/1", MeshJobState.Scheduled);
        Assert.NotNull(await acme.FindJobAsync<IReports>(await acme.EnqueueAsync<IReports>(reports => reports.Run("generated ID"))));
    }

    [Fact]
    public async Task CancelJobAsync_OnAFake_RecordsTheCancellationOfAKnownJob()
    {
        var fake = new FakeMesh();
        var id = await fake.EnqueueAsync<IReports>(reports => reports.Run("x"));

        Assert.False(await fake.CancelJobAsync<IReports>("unknown"));
        Assert.True(await fake.CancelJobAsync<IReports>(id));
        Assert.False(await fake.CancelJobAsync<IReports>(id));

        Assert.Equal([false, true], fake.Sent.Select(message => message.IsCancellation));
    }

    [Fact]
    public void Job_BeyondALimit_IsRefusedWithTheRemedy()
    {
        var fake = new FakeMessages();
        foreach (var id in new[] { "", " ", "$job", "a\0", "a\n", "\ud800", "a/mesh-job-1", new string('x', 201) })
        {
            Mentions.All(Assert.Throws<ArgumentException>(() => GetJob(id)).Message, "1 to 200 characters", "hash");
        }

        var longest = GetJob(new string('€', 200));
        longest.Enqueue(reports => reports.Run("x"));
        Assert.Equal(new SentMessage(Service, longest.Id, "run", """{"job":"x"}"""), Assert.Single(fake.Sent));

        IMeshJobHandle<IReports> GetJob(string chosen) => ((IMessages)fake).Job<IReports>(chosen);
    }

    private static void Schedule(IMessages messages, string id, string job) =>
        messages.Job<IReports>(id).EnqueueAfter(Hour, reports => reports.Run(job));

    private async Task StartJobsInEachStateAsync(bool isStateful)
    {
        await StartReportsAsync(isStateful, reports => reports.BackgroundLimit = 1);
        await EnqueueWithIdAsync("failed", "fail");
        await PassAsync(Minute);
        await EnqueueWithIdAsync("retrying", "fail");
        await SendAsync(messages => Schedule(messages, "scheduled", "scheduled"));
        await EnqueueWithIdAsync("running", "hold");
        await EnqueueWithIdAsync("queued", "queued");
        await Assert.AllAsync(Ids, id => AssertJobAsync(id, Enum.Parse<MeshJobState>(id, ignoreCase: true)));
        Work.Started.Clear();
    }

    public sealed record Tenant(string Name);

    private sealed class TenantFilter(IMeshContext<Tenant> tenant) : IMeshSendFilter
    {
        public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next) => next(call);

        public void OnSend(MeshSend send)
        {
            if (!send.Key.StartsWith(GetJobKeyPrefix(send), StringComparison.Ordinal))
            {
                throw MeshException.Forbidden("The key belongs to another tenant.");
            }
        }

        public string GetJobKeyPrefix(MeshSend send) => $"{tenant.Value.Name}/";
    }
}
