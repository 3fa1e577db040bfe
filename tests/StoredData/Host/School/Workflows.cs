using Mesh;
using Mesh.Workflows;

namespace StoredData.School;

/// <summary>A race between a paper, an excuse and a deadline. An excused pupil hands the paper in later.</summary>
[MeshService("exam")]
[AllowHttpControl]
public interface IExam : IWorkflow<Sitting, string>
{
    ValueTask HandIn(Paper paper);

    ValueTask Excuse(SickNote note);

    /// <summary>A run receives only the form that it begins with. A further form is a second click.</summary>
    [StartsInstance(Restart = WorkflowRestart.IfEnded, IfUnreceived = UnreceivedSignalAction.Drop)]
    ValueTask Register(Sitting input, Form form);
}

public sealed record Sitting(DateTimeOffset Deadline);

public sealed record Paper(int Points);

public sealed record SickNote;

public sealed record Form;

public sealed class ExamWorkflow : IWorkflowDefinition<Sitting, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, Sitting sitting, CancellationToken cancellationToken)
    {
        await context.ReceiveAsync<Form>("form", cancellationToken);
        var winner = await context.RaceAsync(
            [
                token => context.SleepUntilAsync("deadline", sitting.Deadline, token),
                token => context.ReceiveAsync<Paper>("paper", token),
                token => context.ReceiveAsync<SickNote>("excuse", token),
            ],
            cancellationToken);
        if (winner.Index == 0)
        {
            throw MeshException.Refused("absent", "No paper arrived in time.");
        }

        return winner.TryGetResult(out Paper? paper)
            ? $"{paper.Points} points"
            : $"{(await context.ReceiveAsync<Paper>("late paper", cancellationToken)).Points} points, late";
    }
}

/// <summary>Waits for the end of an exam. The result is the exam's phase, or <c>no end</c>.</summary>
[MeshService("report")]
public interface IReport : IWorkflow<Inquiry, string>;

public sealed record Inquiry(string Exam, TimeSpan? Patience = null);

public sealed class ReportWorkflow : IWorkflowDefinition<Inquiry, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, Inquiry inquiry, CancellationToken cancellationToken)
    {
        var phase = await context.To<IExam>(inquiry.Exam).WaitForEndAsync("exam", inquiry.Patience ?? SchoolApplication.TenYears, cancellationToken);
        return phase?.ToString() ?? "no end";
    }
}

/// <summary>One step under the limit <c>rooms</c>, whose partitions are the wings.</summary>
[MeshService("lesson")]
public interface ILesson : IWorkflow<Place, string>;

public sealed record Place(string Wing);

public sealed class LessonWorkflow : IWorkflowDefinition<Place, string>
{
    public Task<string> RunAsync(IWorkflowContext context, Place place, CancellationToken cancellationToken) => context.StepAsync(
        "teach",
        async step =>
        {
            await step.Services.GetRequiredService<Recess>().Task.WaitAsync(step.CancellationToken);
            return place.Wing;
        },
        new StepOptions { Limit = "rooms", Partition = place.Wing, MaxAttempts = 1, Timeout = TimeSpan.FromHours(1) },
        cancellationToken);
}

/// <summary>A schedule starts this workflow. The result has the year of the occurrence.</summary>
[MeshService("term")]
public interface ITerm : IWorkflow<Season, string>;

public sealed record Season(string Name);

public sealed class TermWorkflow : IWorkflowDefinition<Season, string>
{
    public async Task<string> RunAsync(IWorkflowContext context, Season season, CancellationToken cancellationToken) =>
        $"{await context.StepAsync("open", _ => season.Name, cancellationToken)} {context.DueTime?.Year}";
}
