using Mesh.Primitives;
using Mesh.Storage;

namespace Mesh.Administration;

/// <summary>Says why the background work of one key has not happened, and which command helps. Thread-safe.</summary>
/// <remarks>Viewers can read the result, so it has no arguments, no errors, and neither the author nor the reason of a pause.</remarks>
internal sealed class WorkExplainer(WorkStore store, BackgroundReader reader, MessageWork messages)
{
    /// <summary>Further items in the same state are only mentioned.</summary>
    private const int MaxItemsPerState = 3;

    private static readonly BackgroundState[] States =
    [
        BackgroundState.Running, BackgroundState.Failed, BackgroundState.Retrying, BackgroundState.Queued, BackgroundState.Waiting,
        BackgroundState.Scheduled,
    ];

    /// <summary>Returns nothing if the key has no work, or if this node has no store.</summary>
    /// <exception cref="MeshException">The store is unavailable.</exception>
    public async Task<List<WorkReason>> ExplainAsync(DurableKey key, CancellationToken cancellationToken)
    {
        var reasons = new List<WorkReason>();
        if (!store.IsOpen || !(await reader.ListNamesAsync().ConfigureAwait(false))
            .Exists(name => name.Name == key.Service && name.Kind != BackgroundSummaryKind.Limit))
        {
            return reasons;
        }

        var blocker = await messages.FindBlockerAsync(key, cancellationToken).ConfigureAwait(false);
        var pauses = new HashSet<BackgroundPause>();
        foreach (var state in States)
        {
            var filter = new BackgroundFilter { Name = key.Service, State = state, Key = key.Key };
            var page = await reader.ListAsync(filter, MaxItemsPerState, continuationToken: null, cancellationToken).ConfigureAwait(false);
            reasons.AddRange(page.Items.Select(item => Describe(item, blocker)));
            pauses.UnionWith(page.Items.Select(item => item.Pause).OfType<BackgroundPause>());
            if (page.Items.Count == MaxItemsPerState && page.ContinuationToken is not null)
            {
                var word = EnumNames.Of(state);
                reasons.Add(new(word, $"More work is {word}.", $"pbm background show {key.Service} {word} --key {Quote(key.Key)}"));
            }
        }

        return [.. pauses.Select(Describe), .. reasons];
    }

    private static WorkReason Describe(BackgroundPause pause)
    {
        var target = pause.Target;
        var command = (target.Kind, target.Partition) switch
        {
            (PauseTargetKind.Service, _) => $"pbm background resume {target.Name}",
            (_, null) => $"pbm background resume --limit {target.Name}",
            _ => $"pbm background resume --limit {target.Name} --partition {Quote(target.Partition)}",
        };
        return new(
            "paused",
            $"An operator or the application paused {target} at {Format(pause.Since)}, until {pause.EndText}.",
            "pbm background list",
            command);
    }

    private static WorkReason Describe(BackgroundItem item, long? blocker)
    {
        var (service, key, word) = (item.Service, Quote(item.Key), EnumNames.Of(item.State));
        var isInstance = item.Kind == BackgroundItemKind.Workflow;
        var subject = item.Kind switch
        {
            BackgroundItemKind.Job => $"The job ({item.Method})",
            BackgroundItemKind.Message when item.Number == 0 => $"A delayed message ({item.Method})",
            BackgroundItemKind.Message => $"Message {item.Id} ({item.Method})",
            BackgroundItemKind.Reminder => $"The reminder '{item.Method}'",
            _ => item.Method is null ? "The instance" : $"The instance ('{item.Method}')",
        };
        var node = item.Node ?? "a node that has not answered";
        var id = Quote(item.Id);
        var since = item.Since is { } time ? $" since {Format(time)}" : "";
        var cause = $"pbm background show {service} {word} --id {id} --details";
        string[] runNow = item.Actions.Contains(BackgroundAction.RunNow) ? [$"pbm background run-now {service} {word} --id {id}"] : [];
        string[] show = isInstance ? [$"pbm workflows show {service} {key}"] : [];
        return item.State switch
        {
            BackgroundState.Running when item.JobId is not null => new(
                word, $"{subject} has been running on {node}{since}.", $"pbm background cancel {service} {key}"),
            BackgroundState.Running => new(
                word, $"{subject} has been running on {node}{since}.", isInstance ? show : [$"pbm background pause {service}"]),
            BackgroundState.Failed => new(
                word,
                item.IsBlocked ? $"{subject} has been blocked{since}." : $"{subject} has failed, and waits for an operator.",
                cause,
                $"pbm background retry {service} --id {id}"),
            BackgroundState.Retrying => new(
                word, $"{subject} has failed in attempt {item.FailedAttempts}, and runs again at {Format(item.DueAt)}.",
                [cause, .. runNow]),
            BackgroundState.Scheduled => new(word, $"{subject} is due at {Format(item.DueAt)}.", runNow),
            BackgroundState.Queued when item.Kind == BackgroundItemKind.Message && blocker is not null => new(
                word, $"{subject} waits behind the failed message {blocker}, because the service has strict order."),
            BackgroundState.Queued when item is { Limit: { } limit, Pause: null } => new(
                word, $"{subject} has waited for {item.WaitsFor}{since}.", $"pbm workflows limits {limit}"),
            BackgroundState.Queued when item.Pause is null => new(
                word, $"{subject} has waited for {item.WaitsFor}{since}.", $"pbm background show {service} running"),
            _ => new(word, $"{subject} has waited for {item.WaitsFor ?? "an event"}{since}.", show),
        };
    }

    private static string Format(DateTimeOffset? time) => time is { } known ? $"{StoredKeyOutput.TimeOf(known)} UTC" : "an unknown time";

    /// <summary>Quotes a word for a POSIX shell, so that a key cannot add a command to a line that an operator copies.</summary>
    private static string Quote(string word) =>
        word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.' or '/' or ':' or '@')
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}

/// <summary>One reason why work has not happened.</summary>
/// <param name="State">The name of a <see cref="BackgroundState"/>, or <c>paused</c>.</param>
/// <param name="Text">A sentence.</param>
/// <param name="Commands">The command lines that help.</param>
internal sealed record WorkReason(string State, string Text, params string[] Commands);
