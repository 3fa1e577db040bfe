using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Mesh.TypedServices;

namespace Mesh.Administration;

/// <summary>Finds or cancels a job for a caller of the application, who sees less than an operator. Thread-safe.</summary>
internal sealed class JobLookup(
    IReadOnlyList<ServiceClass> classes, JobReader reader, JobCanceler canceler, OutboxSettings settings, DelayAuthorization authorization,
    NodeContext node)
{
    private const string Method = "$findJob";

    private static readonly TimeSpan AuthorizationTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns a <see cref="MeshJob"/>; null if the job is unknown.</summary>
    public async ValueTask<object?> FindAsync(string service, string id, RequestContext? added, CancellationToken cancellationToken)
    {
        var context = RequestContext.Merge(AmbientContext.Current, added);
        var key = RunFilters(service, id, Method, context);
        var stored = await reader.LocateAsync(key, cancellationToken).ConfigureAwait(false);
        if (await reader.DescribeAsync(key, stored).ConfigureAwait(false) is not { } job)
        {
            return null;
        }

        var showsArguments = stored?.Job.Call is { } call && await MaySendAsync(key, call, context).ConfigureAwait(false);
        return job with { Arguments = showsArguments ? job.Arguments : null, Error = null };
    }

    /// <summary>Applies the checks of a sent cancellation, and then cancels the job as an operator does.</summary>
    public async ValueTask<bool> CancelAsync(string service, string id, RequestContext? added, CancellationToken cancellationToken)
    {
        var context = RequestContext.Merge(AmbientContext.Current, added);
        var key = RunFilters(service, id, StoredCall.CancelMethod, context);
        await RunningCall.BeforeLeavingAsync().ConfigureAwait(false);
        var isChecked = authorization.Checks(FindClass(service), context);
        return await canceler.CancelAsync(key, isChecked ? AuthorizeAsync : null, cancellationToken).ConfigureAwait(false);

        async Task AuthorizeAsync(WorkRow job)
        {
            if (job.Call is not { } call || !await MaySendAsync(key, call, context).ConfigureAwait(false))
            {
                throw MeshException.Forbidden(
                    $"Cannot cancel the job '{key.Key}': the caller must pass the [Authorize] of its method, on a node that offers '{service}'. "
                    + "On another node, send the cancellation with CancelJob or Job<T>(id).Cancel(). Code that authorizes its callers "
                    + "itself can use IMeshBackground.CancelJobAsync on any node.");
            }
        }
    }

    /// <summary>Returns the job's key. A stateful method is the sender, as in its <see cref="IMessages"/>, so it gets the same prefix.</summary>
    private DurableKey RunFilters(string service, string id, string method, RequestContext? context)
    {
        var sender = RunningCall.Own is { IsStateless: false } own ? own : null;
        var check = new SendCheck(settings.GetSendFilters(), sender?.Service ?? "", sender?.Key ?? "") { Json = settings.Json };
        var key = id;
        AmbientContext.Run(context, () =>
        {
            key = JobKeys.IsGenerated(id)
                ? id
                : JobKeys.FromChosenId(id, check.FindJobKeyPrefix(service, id, method: null), settings.GetSendFilters(), context);
            check.Run(MeshSendKind.Message, service, key, method);
        });
        return new(service, key);
    }

    private ServiceClass? FindClass(string service) => classes.FirstOrDefault(known => known.Contract.Name == service);

    /// <summary>Without the service's class, this node does not know the method's policies.</summary>
    private async ValueTask<bool> MaySendAsync(DurableKey key, StoredCall call, RequestContext? context)
    {
        var caller = call with { Context = context, Checks = PassedChecks.None };
        return FindClass(key.Service) is { } service
            && await authorization.CheckAsync(service, key, caller, call, AuthorizationTimeout, node.RequestClock).ConfigureAwait(false) is null;
    }
}
