using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests.Recipes.Jobs;

/// <summary>Runs the text of the guide on background jobs.</summary>
public sealed class MailJobTests
{
    [Fact]
    public async Task DelayedJobAndSchedule_WhenDue_SendTheirMails()
    {
        var mailer = new FakeMailer();
        var subjects = mailer.Subjects;

        // recipe: docs/guides/background-jobs.md
        var clock = new FakeTimeProvider();
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1,
            clock,
            mesh => mesh.AddService<IMailJobs, MailJobs>()
                .AddSchedule<IMailJobs>("digest", "0 19 * * *", "UTC", jobs => jobs.SendDigest()),
            new() { Services = services => services.AddSingleton<IMailer>(mailer) });

        await cluster.SendAsync(messages => messages.EnqueueAfter<IMailJobs>(TimeSpan.FromDays(3), jobs => jobs.SendTips("anna")));
        await cluster.AdvanceAsync(TimeSpan.FromDays(3));

        await cluster.TriggerAsync("digest");   // in a test, a schedule does not run by itself
        await cluster.Settle();

        Assert.Equal(["Tips", "Digest of 2000-01-04"], subjects);
        Assert.Empty(await cluster.GetFailedWorkAsync());
        // end recipe
    }

    [Fact]
    public async Task ChosenId_JobIsReplaced_RunsOnceAndIsFound()
    {
        var mailer = new FakeMailer();
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1,
            new FakeTimeProvider(),
            builder => builder.AddService<IMailJobs, MailJobs>(),
            new() { Services = services => services.AddSingleton<IMailer>(mailer) });
        var mesh = cluster.Nodes[0].Services.GetRequiredService<IMesh>();

        // recipe: docs/guides/background-jobs.md
        await mesh.SendAsync(messages => messages.Job<IMailJobs>("tips/anna").EnqueueAfter(TimeSpan.FromDays(3), jobs => jobs.SendTips("anna")));

        // With Cancel, the new due time applies even if it is later.
        await mesh.SendAsync(messages =>
        {
            var tips = messages.Job<IMailJobs>("tips/anna");
            tips.Cancel();
            tips.EnqueueAfter(TimeSpan.FromHours(1), jobs => jobs.SendTips("anna"));
        });
        // end recipe

        await cluster.AdvanceAsync(TimeSpan.FromHours(2));

        // recipe: docs/guides/background-jobs.md
        var job = await mesh.FindJobAsync<IMailJobs>("tips/anna");
        var wasSent = job?.State == MeshJobState.Succeeded;
        // end recipe

        Assert.True(wasSent);
        Assert.Single(mailer.Subjects);
    }

    [Theory]
    [InlineData(HttpStatusCode.InternalServerError, 3)]
    [InlineData(HttpStatusCode.TooManyRequests, 6)]
    public async Task Tips_ProviderFailsFiveTimes_AreDroppedUnlessItAsksForALaterTry(HttpStatusCode status, int tries)
    {
        var (clock, mailer) = (new FakeTimeProvider(), new FakeMailer { Status = status });
        await using var cluster = await MeshTestCluster.StartAsync(
            nodes: 1,
            clock,
            mesh => mesh.AddService<IMailJobs, MailJobs>(),
            new() { Services = services => services.AddSingleton<IMailer>(mailer) });

        await cluster.SendAsync(messages => messages.Enqueue<IMailJobs>(jobs => jobs.SendTips("anna")));
        await cluster.WaitUntilIdleAsync();
        for (var retry = 1; retry <= 6; retry++)
        {
            mailer.Status = retry < 5 ? status : HttpStatusCode.OK;
            clock.Advance(TimeSpan.FromMinutes(2));
            await cluster.WaitUntilIdleAsync();
        }

        Assert.Equal(tries, mailer.Subjects.Count);
        Assert.Empty(await cluster.GetFailedWorkAsync());
    }

    private sealed class FakeMailer : IMailer
    {
        public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

        public ConcurrentQueue<string> Subjects { get; } = new();

        public Task<HttpResponseMessage> SendAsync(string recipient, string subject, string idempotencyKey, CancellationToken cancellationToken)
        {
            Subjects.Enqueue(subject);
            return Task.FromResult(new HttpResponseMessage(Status));
        }
    }
}
