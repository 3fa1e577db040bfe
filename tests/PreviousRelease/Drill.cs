using Mesh;
using Mesh.Workflows;

namespace PreviousRelease;

/// <summary>Leaves work in every state, for a cluster that is then killed and upgraded.</summary>
/// <remarks>
/// Each piece of work writes "begin NAME" and "end NAME" to the ledger. In the old build, work that is named "hang…" or "fail…" does not get
/// past its first line. The ledger must not get that line again, because its reply is stored with the message, or its step has ended.
/// </remarks>
public sealed class Drill(IConfiguration configuration)
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public static void Add(MeshBuilder mesh) => mesh
        .Set("mesh.state.suspect-wait", "0s")
        .AddService<ILedger, Ledger>()
        .AddService<IWorker, Worker>()
        .AddService<IPausedWorker, Worker>()
        .AddService<IBox, Box>(box => box.MessageOrder = Mesh.Configuration.MessageOrder.Strict)
        .AddService<IPausedBox, Box>()
        .AddWorkflow<IFlow, Flow>()
        .AddSchedule<IWorker>("yearly", "0 6 1 6 *", "UTC", worker => worker.Run("hang-schedule"));

    public static void Map(RouteGroupBuilder drill)
    {
        drill.MapPost("/pause", (IMeshBackground background) => ForPausedServicesAsync(target => background.PauseAsync(target)));
        drill.MapPost("/resume", (IMeshBackground background) => ForPausedServicesAsync(target => background.ResumeAsync(target)));
        drill.MapPost("/trigger", (IMeshBackground background) => background.TriggerAsync("yearly"));
        drill.MapPost("/first", (IMesh mesh) => SendAsync(mesh, SendFirst));
        drill.MapPost("/second", (IMesh mesh) => SendAsync(mesh, SendSecond));
        drill.MapPost("/paused", (IMesh mesh) => SendAsync(mesh, SendPaused));
        drill.MapPost("/job", async (string id, IMesh mesh) => $"{(await mesh.FindJobAsync<IWorker>(id))?.State}");
        drill.MapPost("/ledger", async (IMesh mesh) => await mesh.Get<ILedger>("all").Read());
        drill.MapPost("/retry", async (string service, IMeshBackground background) =>
            await background.ChangeAsync(BackgroundAction.Retry, new() { Name = service, State = BackgroundState.Failed }));
    }

    public static async Task BeginAsync(IMesh mesh, string name) => await mesh.Get<ILedger>("all").Write($"begin {name}");

    /// <summary>Only the <see cref="IMesh"/> of the current call gets stored replies.</summary>
    public async Task RunAsync(IMesh mesh, string name, string? operationId)
    {
        await BeginAsync(mesh, name);
        await EndAsync(mesh, name, operationId);
    }

    public async Task EndAsync(IMesh mesh, string name, string? operationId)
    {
        Console.WriteLine($"attempt {name} {operationId}");
        if (configuration["Drill"] == "old" && name.StartsWith("fail", StringComparison.Ordinal))
        {
            throw new IOException("The old build fails.");
        }

        await Task.Delay(configuration["Drill"] == "old" && name.StartsWith("hang", StringComparison.Ordinal) ? Timeout.Infinite : 0);
        await mesh.Get<ILedger>("all").Write($"end {name}");
    }

    private static Task ForPausedServicesAsync(Func<PauseTarget, Task> change) =>
        Task.WhenAll(change(PauseTarget.Service("paused-worker")), change(PauseTarget.Service("paused-box")));

    private static async Task<string[]> SendAsync(IMesh mesh, Func<IMessages, string[]> send)
    {
        string[] jobIds = [];
        await mesh.SendAsync(messages => { jobIds = send(messages); });
        return jobIds;
    }

    /// <summary>Work that the old nodes begin or schedule. No work that is named "never…" may run.</summary>
    private static string[] SendFirst(IMessages messages)
    {
        foreach (var (key, head) in new[] { ("a", "fail-message"), ("b", "hang-message") })
        {
            messages.To<IBox>(key).Send(box => box.Run(head));
            foreach (var number in Enumerable.Range(1, 5))
            {
                messages.To<IBox>(key).Send(box => box.Run($"order-{key}-{number}"));
            }
        }

        messages.To<IBox>("c").Send(box => box.RunOnce("fail-parked-message"));
        messages.To<IBox>("d").SendAfter(Hour, box => box.Run("delayed-message"));
        messages.To<IBox>("d").SendAfter(Hour, box => box.Run("never-replaced"), name: "one");
        messages.To<IBox>("d").SendAfter(Hour, box => box.Run("replacement"), name: "one");
        messages.To<IPausedBox>("e").SendAfter(Hour, box => box.Run("never-canceled-reminder"), name: "canceled");
        messages.To<IPausedBox>("e").SendAfter(Hour, box => box.Run("never-replaced-reminder"), name: "replaced");
        messages.Job<IPausedWorker>("again").EnqueueAfter(Hour, worker => worker.Run("never-canceled-job"));
        messages.Job<IWorker>("leased").Enqueue(worker => worker.Run("hang-chosen-job"));
        messages.Job<IWorker>("parked").Enqueue(worker => worker.RunOnce("fail-parked-job"));
        messages.Job<IBox>("stateful").Enqueue(box => box.Run("hang-stateful-job"));
        messages.To<IFlow>("running").Send(flow => flow.StartAsync("hang-step"));
        messages.To<IFlow>("retrying").Send(flow => flow.StartAsync("fail-step"));
        messages.To<IFlow>("delayed").SendAfter(Hour, flow => flow.StartAsync("delayed-start"));
        messages.To<IFlow>("canceled").SendAfter(Hour, flow => flow.StartAsync("never-canceled-start"));
        return
        [
            messages.Enqueue<IWorker>(worker => worker.Run("hang-job")),
            messages.Enqueue<IWorker>(worker => worker.Run("fail-job")),
            messages.EnqueueAfter<IWorker>(Hour, worker => worker.Run("delayed-job")),
            messages.EnqueueAfter<IWorker>(Hour * 1000, worker => worker.Run("never-due")),
        ];
    }

    /// <summary>Work that follows the first attempts.</summary>
    private static string[] SendSecond(IMessages messages)
    {
        messages.Job<IWorker>("leased").Enqueue(worker => worker.Run("never-duplicate-of-leased"));
        messages.To<IFlow>("canceled").Send(flow => flow.CancelAsync());
        return [];
    }

    /// <summary>Work that a pause keeps the old nodes from applying.</summary>
    private static string[] SendPaused(IMessages messages)
    {
        var box = messages.To<IPausedBox>("e");
        box.CancelMessage("canceled");
        box.SendAfter(Hour, box => box.Run("paused-replacement"), name: "replaced");
        box.SendAfter(Hour, box => box.Run("paused-delayed-message"));
        foreach (var number in Enumerable.Range(1, 5))
        {
            box.Send(box => box.Run($"order-e-{number}"));
        }

        messages.Job<IPausedWorker>("again").Cancel();
        messages.Job<IPausedWorker>("again").Enqueue(worker => worker.Run("job-after-cancellation"));
        messages.Job<IPausedWorker>("twice").Enqueue(worker => worker.Run("paused-job"));
        messages.Job<IPausedWorker>("twice").Enqueue(worker => worker.Run("never-duplicate"));
        return [];
    }
}

[MeshService("ledger")]
public interface ILedger
{
    ValueTask Write(string line);

    [ReadOnly]
    ValueTask<string[]> Read();
}

public interface IWork
{
    Task Run(string name);

    Task RunOnce(string name);
}

[MeshService("worker")]
public interface IWorker : IWork;

[MeshService("paused-worker")]
public interface IPausedWorker : IWork;

[MeshService("box")]
public interface IBox : IWork;

[MeshService("paused-box")]
public interface IPausedBox : IWork;

[MeshService("flow")]
public interface IFlow : IWorkflow<string, string>;

public sealed class Ledger(IState<Journal> state) : ILedger
{
    public ValueTask Write(string line)
    {
        state.Value = new() { Lines = state.Value.Lines.Add(line) };
        return default;
    }

    public ValueTask<string[]> Read() => new([.. state.Value.Lines]);
}

public sealed class Worker(Drill drill, IMesh mesh, IMeshOperation operation) : IWorker, IPausedWorker
{
    public Task Run(string name) => drill.RunAsync(mesh, name, operation.Id);

    [MessageOptions(MaxAttempts = 1)]
    public Task RunOnce(string name) => Run(name);
}

public sealed class Box(Drill drill, IMesh mesh, IMeshOperation operation, IState<Journal> state) : IBox, IPausedBox
{
    public Task Run(string name)
    {
        state.Value = new() { Lines = [name] };
        return drill.RunAsync(mesh, name, operation.Id);
    }

    [MessageOptions(MaxAttempts = 1)]
    public Task RunOnce(string name) => Run(name);
}

public sealed class Flow : IWorkflowDefinition<string, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, string name, CancellationToken cancellationToken)
    {
        await context.StepAsync("begin", step => Drill.BeginAsync(step.Services.GetRequiredService<IMesh>(), name), cancellationToken);
        await context.StepAsync(
            "end",
            step => step.Services.GetRequiredService<Drill>().EndAsync(step.Services.GetRequiredService<IMesh>(), name, step.Id),
            cancellationToken);
        return name;
    }
}
