using Microsoft.Extensions.Time.Testing;
using Xunit.Abstractions;

namespace Mesh.TestKit.Tests.Background;

/// <summary>Applies each way to remove work to each form in which work waits.</summary>
public sealed class CancellationTableTests(ITestOutputHelper output) : ClusterTest(output)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>Whether the work is removed. Null means that the way does not exist for that form.</summary>
    private static readonly Row[] Table =
    [
        new(Kind.Reminder, Form.Scheduled, Cancel: true, Replace: true, Delete: true),
        new(Kind.Message, Form.Scheduled, Cancel: true, Replace: true, Delete: true),
        new(Kind.Message, Form.JustSent, Cancel: true, Replace: true, Delete: true),
        new(Kind.Message, Form.Retrying, Cancel: true, Replace: true, Delete: true),
        new(Kind.Message, Form.Failed, Cancel: true, Replace: true, Delete: true),
        new(Kind.Job, Form.Scheduled, Cancel: true, Replace: null, Delete: true),
        new(Kind.Job, Form.JustSent, Cancel: true, Replace: null, Delete: true),
        new(Kind.Job, Form.Queued, Cancel: true, Replace: null, Delete: true),
        new(Kind.Job, Form.Retrying, Cancel: true, Replace: null, Delete: true),
        new(Kind.Job, Form.Failed, Cancel: true, Replace: null, Delete: true),
        .. Enum.GetValues<Form>().Select(form => new Row(Kind.ChosenJob, form, Cancel: true, Replace: true, Delete: true)),
    ];

    private enum Kind
    {
        Reminder,
        Message,
        Job,
        ChosenJob,
    }

    private enum Form
    {
        Scheduled,
        JustSent,
        Queued,
        Retrying,
        Failed,
    }

    private enum Way
    {
        Cancel,
        Replace,
        Delete,
    }

    [Fact]
    public async Task Removal_OfEachFormOfWork_FollowsTheTable()
    {
        await using var cluster = await StartJobsAsync(jobs => jobs.MessageAttempts = 1);
        var cells = Table.SelectMany(row => row.GetCells()).Where(cell => cell.IsRemoved is not null).ToList();
        var keys = new Dictionary<Cell, string>();
        Work.Run = (name, _) => Task.FromException(
            name == nameof(Form.Failed) ? new IOException("The work fails.") : MeshException.RetryLater(Hour, "The work waits."));
        await AddAllAsync(Form.Scheduled, Form.Retrying, Form.Failed);
        await cluster.WaitUntilIdleAsync();
        await cluster.PauseAsync(PauseTarget.Service("jobs"));
        await AddAllAsync(Form.JustSent, Form.Queued);

        foreach (var cell in cells)
        {
            await RemoveAsync(cluster, cell, keys[cell]);
        }

        // The work becomes due before its cancellation has run.
        Work.Run = (_, _) => Task.CompletedTask;
        Clock.Advance(2 * Hour);
        await cluster.ResumeAsync(PauseTarget.Service("jobs"));
        await cluster.WaitUntilIdleAsync();
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(2));

        var failed = (await cluster.Background.ListAsync(new BackgroundFilter { Name = "jobs", State = BackgroundState.Failed })).Items;
        await Assert.AllAsync(cells, async cell =>
        {
            var finished = await cluster.Get<IJobs>(keys[cell]).GetFinished();
            var isKept = finished.Contains($"{cell.Form}") || failed.Any(item => item.Key == keys[cell]);
            Assert.Equal((cell.IsRemoved is false, cell.Way == Way.Replace), (isKept, finished.Contains("new")));
        });

        async Task AddAllAsync(params Form[] forms)
        {
            foreach (var cell in cells.Where(cell => forms.Contains(cell.Form)))
            {
                keys[cell] = await AddAsync(cluster, cell);
            }
        }
    }

    [Fact]
    public async Task SendAfter_EarlierMessageIsRetrying_ReplacesOnlyThatMessage()
    {
        await using var cluster = await StartJobsAsync(_ => { });
        Work.Run = (_, _) => Task.FromException(MeshException.RetryLater(3 * Hour, "The work waits."));
        await cluster.SendAsync(messages =>
        {
            messages.To<IJobs>("tea").SendAfter(Hour, jobs => jobs.Run("old"), "upload");
            messages.To<IJobs>("tea").SendAfter(Hour, jobs => jobs.Run("other"), "other");
            messages.To<IJobs>("tea").Send(jobs => jobs.Run("plain"));
        });
        await cluster.AdvanceAsync(Hour);
        Assert.Equal(3, Work.Started.Count);
        Work.Run = (_, _) => Task.CompletedTask;

        await cluster.SendAsync(messages => messages.To<IJobs>("tea").SendAfter(Hour, jobs => jobs.Run("new"), "upload"));
        await cluster.AdvanceAsync(6 * Hour);

        var finished = await cluster.Get<IJobs>("tea").GetFinished();
        Assert.Equal(["new", "other", "plain"], finished.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Expiry_KeyHasADelayedJob_KeepsTheState()
    {
        await using var cluster = await StartJobsAsync(jobs => jobs.ExpireAfter = Hour / 4);
        var id = "";
        await cluster.SendAsync(messages => id = messages.EnqueueAfter<IJobs>(Hour, jobs => jobs.Run("job")));
        await cluster.Get<IJobs>(id).Run("call");

        await cluster.AdvanceAsync(Hour + TimeSpan.FromMinutes(1));

        Assert.Equal("call job", string.Join(' ', await cluster.Get<IJobs>(id).GetFinished()));
    }

    [Fact]
    public async Task DeleteKey_ServiceTakesOnlyItsState_CancelsTheDelayedJob()
    {
        await using var cluster = await MeshTestCluster.StartAsync(1, new FakeTimeProvider(), mesh => mesh.AddService<IDrafts, Drafts>());
        var id = "";
        await cluster.SendAsync(messages => id = messages.EnqueueAfter<IDrafts>(Hour, drafts => drafts.Discard()));

        await cluster.Get<IDrafts>(id).Discard();
        await cluster.Settle();

        Assert.Equal(MeshJobState.Canceled, (await cluster.FindJobAsync<IDrafts>(id))?.State);
    }

    /// <summary>Adds work that has the name of its form, and returns its key.</summary>
    private static async Task<string> AddAsync(MeshTestCluster cluster, Cell cell)
    {
        var (key, name) = ($"{cell.Kind}-{cell.Form}-{cell.Way}", $"{cell.Form}");
        var delay = cell.Form is Form.Scheduled or Form.JustSent ? Hour : TimeSpan.Zero;
        await (cell.Kind switch
        {
            Kind.Reminder => cluster.Get<IJobs>(key).Schedule(name, delay),
            Kind.Message => cluster.SendAsync(messages => messages.To<IJobs>(key).SendAfter(delay, jobs => jobs.Run(name), name)),
            Kind.Job when delay == Hour => cluster.SendAsync(messages => key = messages.EnqueueAfter<IJobs>(delay, jobs => jobs.Run(name))),
            Kind.Job => cluster.SendAsync(messages => key = messages.Enqueue<IJobs>(jobs => jobs.Run(name))),
            _ => cluster.SendAsync(messages => messages.Job<IJobs>(key).EnqueueAfter(delay, jobs => jobs.Run(name))),
        });
        return key;
    }

    private static ValueTask RemoveAsync(MeshTestCluster cluster, Cell cell, string key) => (cell.Kind, cell.Way) switch
    {
        (_, Way.Delete) => cluster.Get<IJobs>(key).Delete(thenSchedule: "much later"),
        (Kind.Reminder, Way.Cancel) => cluster.Get<IJobs>(key).Cancel($"{cell.Form}"),
        (Kind.Reminder, _) => PostponeReminderAsync(cluster.Get<IJobs>(key), $"{cell.Form}"),
        (Kind.Message, Way.Cancel) => cluster.SendAsync(messages => messages.To<IJobs>(key).CancelMessage($"{cell.Form}")),
        (Kind.Message, _) => cluster.SendAsync(messages => messages.To<IJobs>(key).SendAfter(Hour, jobs => jobs.Run("new"), $"{cell.Form}")),
        (Kind.Job, _) => cluster.SendAsync(messages => messages.CancelJob<IJobs>(key)),
        (_, Way.Cancel) => cluster.SendAsync(messages => messages.Job<IJobs>(key).Cancel()),
        _ => cluster.SendAsync(messages =>
        {
            messages.Job<IJobs>(key).Cancel();
            messages.Job<IJobs>(key).Enqueue(jobs => jobs.Run("new"));
        }),
    };

    private static async ValueTask PostponeReminderAsync(IJobs jobs, string name)
    {
        await jobs.Schedule(name, TimeSpan.FromDays(2));
        await jobs.Schedule("new", Hour);
    }

    [MeshService("drafts")]
    public interface IDrafts
    {
        ValueTask Discard();
    }

    public sealed record Draft
    {
        public string Text { get; init; } = "";
    }

    public sealed class Drafts(IState<Draft> state) : IDrafts
    {
        public ValueTask Discard()
        {
            state.DeleteKey();
            return default;
        }
    }

    private sealed record Row(Kind Kind, Form Form, bool Cancel, bool? Replace, bool Delete)
    {
        public Cell[] GetCells() => [new(Kind, Form, Way.Cancel, Cancel), new(Kind, Form, Way.Replace, Replace), new(Kind, Form, Way.Delete, Delete)];
    }

    private sealed record Cell(Kind Kind, Form Form, Way Way, bool? IsRemoved);
}
