using System.Text.Json.Nodes;
using Mesh;

namespace StoredData.School;

internal static class JobJournal
{
    /// <summary>Records an attempt of a job in the format of the attempts in the fixtures.</summary>
    public static void WriteAttempt(
        this Journal journal, string action, string text, MeshKey job, IMeshOperation operation, IMeshContext<Teacher> context)
    {
        var teacher = context.TryGetValue(out var value) ? value.Name : null;
        var dueTime = operation.DueTime?.ToUnixTimeSeconds();
        journal.WriteJson(new { action, text, JobId = job.Value, OperationId = operation.Id, dueTime, teacher });
    }
}

[MeshService("post"), MeshInternal]
public interface IPost
{
    Task Send(string letter, CancellationToken cancellationToken = default);
}

public sealed class PostJobs(Journal journal, MeshKey job, IMeshOperation operation, IMeshContext<Teacher> teacher) : IPost
{
    [MessageOptions(MaxAttempts = 2, TimeoutSeconds = 600)]
    public Task Send(string letter, CancellationToken cancellationToken)
    {
        journal.WriteAttempt("send", letter, job, operation, teacher);
        return Task.CompletedTask;
    }
}

[MeshService("library")]
public interface ILibrary
{
    ValueTask Order(string book);
}

public sealed class LibraryJobs(Journal journal, MeshKey job, IMeshOperation operation, IMeshContext<Teacher> teacher) : ILibrary
{
    [MessageOptions(MaxAttempts = 1)]
    public ValueTask Order(string book)
    {
        journal.WriteAttempt("order", book, job, operation, teacher);
        return default;
    }
}

[MeshService("bell"), MeshInternal]
public interface IBell
{
    ValueTask Ring(string sound);
}

public sealed class BellJobs(Journal journal, MeshKey job, IMeshOperation operation, IMeshContext<Teacher> teacher) : IBell
{
    public ValueTask Ring(string sound)
    {
        journal.WriteAttempt("ring", sound, job, operation, teacher);
        return default;
    }
}

[MeshService("pupil")]
public interface IPupil
{
    /// <summary>Cancels the delayed job whose ID is in the state.</summary>
    ValueTask Leave();

    /// <summary>Sends the pupil a note as a delayed message with a name.</summary>
    ValueTask Plan(string name, string text, bool isSoon = false);

    ValueTask CallOff(string name);

    ValueTask Note(string text);

    /// <summary>Always fails. The failure handler adds a note.</summary>
    ValueTask Charge(int cents);

    [ReadOnly]
    ValueTask<Pupil> Show();
}

public sealed record Pupil
{
    public string? ReunionJob { get; init; }

    public string[] Notes { get; init; } = [];
}

public sealed class PupilService(IState<Pupil> state, IMessages messages, MeshKey key) : IPupil, IFailedMessageHandler
{
    public ValueTask Leave()
    {
        messages.CancelJob<IPost>(jobId: state.Value.ReunionJob!);
        return default;
    }

    public ValueTask Plan(string name, string text, bool isSoon)
    {
        messages.To<IPupil>(key.Value).SendAfter(isSoon ? TimeSpan.FromSeconds(1) : SchoolApplication.TenYears, pupil => pupil.Note(text), name: name);
        return default;
    }

    public ValueTask CallOff(string name)
    {
        messages.To<IPupil>(key.Value).CancelMessage(name);
        return default;
    }

    public ValueTask Note(string text)
    {
        state.Value = state.Value with { Notes = [.. state.Value.Notes, text] };
        return default;
    }

    [MessageOptions(MaxAttempts = 2)]
    public async ValueTask Charge(int cents)
    {
        await Note("paid");
        throw new IOException("The card is declined.");
    }

    public async ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken)
    {
        var reason = failed.Error.Contains("The card is declined.", StringComparison.Ordinal) ? "declined" : "unknown";
        await Note($"{failed.Method} {JsonNode.Parse(failed.Arguments)!["cents"]}: {failed.Cause} {failed.Attempts} times, {reason}");
        return true;
    }

    public ValueTask<Pupil> Show() => new(state.Value);
}
