using System.Collections.Immutable;
using System.Text;
using Mesh.Keys;
using Mesh.Membership;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.Workflows;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>Checks and stores pauses and changes of limits, and has all nodes confirm them. Thread-safe.</summary>
/// <remarks>Services are resolved on use, because a step filter that takes <see cref="IMeshBackground"/> is created before them.</remarks>
internal sealed class PauseControl(StoreConnection connection, NodeContext node, IServiceProvider services)
{
    public static readonly TimeSpan MaxDuration = TimeSpan.FromDays(365);

    private const int MaxTextLength = 200;

    private readonly Lock _lock = new();
    private readonly PauseStore _store = new(connection, node);
    private (long Version, Task<ImmutableArray<NodeAnswer<PausesAnswer>>> Answers)? _round;

    private MeshView View => services.GetRequiredService<IMeshState>().View;

    /// <summary>Returns whether the messages of a service are paused, and all nodes that honor pauses have confirmed that now.</summary>
    public async Task<bool> IsMailHeldEverywhereAsync(string service, CancellationToken cancellationToken) =>
        connection.Pauses.HoldsMail(service)
        && (await AskNodesAsync().WaitAsync(cancellationToken).ConfigureAwait(false)).All(answer => answer.Value is not null)
        && connection.Pauses.HoldsMail(service);

    public async Task<BackgroundChange> PauseAsync(
        PauseTarget target, TimeSpan? duration, string? reason, string? by, CancellationToken cancellationToken)
    {
        var action = $"pause {target}";
        await ThrowIfNotHonoredAsync(action, target, cancellationToken).ConfigureAwait(false);
        var now = node.RequestClock.GetUtcNow();
        var pause = new BackgroundPause
        {
            Target = target,
            Since = now,

            // Workflows and limits compare whole milliseconds, and must agree with the node that wakes them at the end.
            Until = now + duration is { } end ? DateTimeOffset.FromUnixTimeMilliseconds(end.ToUnixTimeMilliseconds()) : null,
            By = GetAuthor(by),
            Reason = Shorten(reason),
        };
        var (change, answers, _) = await ChangeAsync(action, target, AddPause, cancellationToken).ConfigureAwait(false);
        var timed = answers.SelectMany(answer => answer.WorkflowsWithTimeout).Distinct().Order(StringComparer.Ordinal);
        return change with
        {
            Warnings = [.. timed.Where(IsHeld).Select(WarnOfTimeout)],
        };

        PauseTable AddPause(PauseTable table) => table.With(pause with { Reason = pause.Reason ?? table.Find(target, now)?.Reason });

        bool IsHeld(string workflow) => target.Kind == PauseTargetKind.Limit || target == PauseTarget.Workflow(workflow);
    }

    public async Task<BackgroundChange> ResumeAsync(PauseTarget target, string? by, CancellationToken cancellationToken)
    {
        var (change, _, after) = await ChangeAsync($"resume {target}", target, table => table.Without(target), cancellationToken)
            .ConfigureAwait(false);
        LogRemoval(change, by, "resumed", target);
        var related = after.Pauses.Select(pause => pause.Target).Count(other =>
            (other.Kind, other.Name) == (target.Kind, target.Name) && (other.Partition is null || target.Partition is null));
        var warning = target.Partition is null ? $"Partitions of {target} are still paused: {related}." : "The whole limit is still paused.";
        return related == 0 ? change : change with { Warnings = [warning] };
    }

    public async Task<BackgroundChange> ChangeLimitAsync(
        PauseTarget target, LimitSize size, string? reason, string? by, CancellationToken cancellationToken)
    {
        var action = $"change {target}";
        await ThrowIfNotHonoredAsync(action, target, cancellationToken).ConfigureAwait(false);
        var change = new LimitChange
        {
            Limit = target.Name,
            Size = size,
            Since = node.RequestClock.GetUtcNow(),
            By = GetAuthor(by),
            Reason = Shorten(reason),
        };
        return (await ChangeAsync(action, target, table => table.With(change), cancellationToken).ConfigureAwait(false)).Change;
    }

    public async Task<BackgroundChange> ResetLimitAsync(PauseTarget target, string? by, CancellationToken cancellationToken)
    {
        var (change, _, _) = await ChangeAsync($"reset {target}", target, table => table.WithoutChange(target.Name), cancellationToken)
            .ConfigureAwait(false);
        LogRemoval(change, by, "reset", target);
        return change;
    }

    public Task<PauseTable> ReadAsync(CancellationToken cancellationToken) =>
        UseStoreAsync("read the pauses", () => _store.ReadAsync(cancellationToken), cancellationToken);

    private static string WarnOfTimeout(string workflow) =>
        $"The workflow '{workflow}' has a Timeout, which continues during a pause. An instance that waits too long is terminated, and "
        + "compensates nothing.";

    /// <summary>Returns a single line of bounded length, because the text goes into logs and terminals.</summary>
    private static string? Shorten(string? text) => string.IsNullOrWhiteSpace(text)
        ? null
        : string.Concat(text.EnumerateRunes().Take(MaxTextLength).Select(rune => Rune.IsControl(rune) ? " " : rune.ToString()));

    /// <summary>The error is not a refusal, because a refusal that passes through a step filter would fail the step for good.</summary>
    private static MeshException CreateError(string code, string action, string why, Exception? cause = null) => new(
        code,
        $"Cannot {action}: {why.TrimEnd('.')}.",
        Outcome.Rejected,
        code is "unknown-service" or "unknown-limit" or "unknown-schedule" or "not-pausable" ? Reason.UnknownService : Reason.StoreUnavailable,
        cause);

    private string GetAuthor(string? by) => Shorten(by) ?? $"code on {node.Name}";

    private void LogRemoval(BackgroundChange change, string? by, string action, PauseTarget target)
    {
        if (change.IsChanged)
        {
            var author = GetAuthor(by);
            node.Log.PauseRemoved(author, action, target);
        }
    }

    private async Task WaitForStoreAsync(string action, CancellationToken cancellationToken)
    {
        await services.GetRequiredService<NodeStart>().WaitAsync(cancellationToken).ConfigureAwait(false);
        if (!connection.IsOpen)
        {
            throw CreateError("store-unavailable", action, StoreAccess.DescribeMissingStore(services, "use"));
        }
    }

    private async Task ThrowIfNotHonoredAsync(string action, PauseTarget target, CancellationToken cancellationToken)
    {
        await WaitForStoreAsync(action, cancellationToken).ConfigureAwait(false);
        if (PauseRules.FindObstacle(target, View.Members, connection.Id) is var (code, why))
        {
            throw CreateError(code, action, why);
        }

        if (target.Kind == PauseTargetKind.Limit && services.GetService<IWorkflowOperations>()?.Limits.Contains(target.Name) != true)
        {
            var answers = await AskNodesAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            string[] limits = [.. answers.SelectMany(answer => answer.Value?.Limits.Keys ?? []).Distinct().Order(StringComparer.Ordinal)];
            if (!limits.Contains(target.Name))
            {
                throw CreateError("unknown-limit", action, $"no node has this limit. The limits: {string.Join(", ", limits.DefaultIfEmpty("none"))}");
            }
        }
    }

    private async Task<(BackgroundChange Change, PausesAnswer[] Answers, PauseTable Table)> ChangeAsync(
        string action, PauseTarget target, Func<PauseTable, PauseTable> apply, CancellationToken cancellationToken)
    {
        var update = await UseStoreAsync(action, () => _store.UpdateAsync(apply, cancellationToken), cancellationToken).ConfigureAwait(false);
        var nodes = await ConfirmAsync(update.Version).WaitAsync(cancellationToken).ConfigureAwait(false);
        PausesAnswer[] answers = [.. nodes.Select(answer => answer.Value).OfType<PausesAnswer>()];
        var change = new BackgroundChange
        {
            IsChanged = update.IsChanged,
            Pause = update.Table.Pauses.FirstOrDefault(pause => pause.Target == target),
            ConfirmedNodes = [.. nodes.Where(answer => answer.Value is not null).Select(answer => answer.Node)],
            UnconfirmedNodes = [.. nodes.Where(answer => answer.Value is null).Select(answer => answer.Node)],
            Running = answers.Sum(answer => target.Kind switch
            {
                PauseTargetKind.Service => answer.Services.GetValueOrDefault(target.Name),
                PauseTargetKind.Limit => answer.Limits.GetValueOrDefault(target.Name),
                _ => 0, // the runs of a schedule are the work of their service
            }),
        };
        return (change, answers, update.Table);
    }

    private async Task<T> UseStoreAsync<T>(string action, Func<Task<T>> use, CancellationToken cancellationToken)
    {
        await WaitForStoreAsync(action, cancellationToken).ConfigureAwait(false);
        try
        {
            return await use().ConfigureAwait(false);
        }
        catch (StoreUnavailableException exception)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var why = $"{exception.Message.TrimEnd('.')}. A change may still have been stored. Try again";
            throw CreateError("store-unavailable", action, why, exception);
        }
        catch (StoreRefusedException exception)
        {
            throw CreateError("store-refused", action, exception.Message, exception);
        }
    }

    /// <summary>Callers that have seen the same version share one round, so that many failing steps do not flood the nodes.</summary>
    private Task<ImmutableArray<NodeAnswer<PausesAnswer>>> ConfirmAsync(long version)
    {
        lock (_lock)
        {
            if (_round is not { Answers.IsCompleted: false } round || round.Version != version)
            {
                _round = round = (version, AskNodesAsync());
            }

            return round.Answers;
        }
    }

    private async Task<ImmutableArray<NodeAnswer<PausesAnswer>>> AskNodesAsync()
    {
        var queries = services.GetRequiredService<INodeQueryClient>();
        var names = queries.Nodes.Intersect(View.Members.Where(member => member.DeliversMail).Select(member => member.Name));
        var asks = names.Select(name => queries.AskAsync(name, NodeQueryKinds.Pauses, Nothing.Instance, CancellationToken.None));
        return [.. await Task.WhenAll(asks).ConfigureAwait(false)];
    }
}
