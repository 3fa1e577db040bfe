using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>Lets the node's send filters choose and check the key of a run, as they do for a job. Thread-safe.</summary>
/// <remarks>
/// The key is not part of the definition, so the filters change no schedule's hash, and any release can continue from the stored state.
/// </remarks>
internal sealed class RunKeys(CallPipeline pipeline)
{
    /// <summary>Returns the key of a run. Throws what a filter throws.</summary>
    /// <param name="name">The schedule's name.</param>
    /// <param name="definition">The schedule.</param>
    /// <param name="dueTime">The due time of the run.</param>
    /// <param name="manualId">The ID of a triggered run; null for an occurrence.</param>
    public string Choose(string name, ScheduleDefinition definition, DateTimeOffset dueTime, string? manualId)
    {
        var plainKey = ScheduledRuns.CreateKey(name, dueTime, manualId);
        if (pipeline.GetSendFilters() is not { Length: > 0 } filters)
        {
            return plainKey;
        }

        // The sender is empty, because a filter could take the key of the schedule for a tenant.
        var check = new SendCheck(filters, SenderService: "", SenderKey: "");
        var context = definition.CreateContext(plainKey, dueTime);
        var key = filters.Any(JobKeys.ChoosesPrefixes) ? ScheduledRuns.NoTenantPrefix + plainKey : plainKey;
        AmbientContext.Run(context, () =>
        {
            // A schedule that has the name of its tenant needs no prefix.
            if (check.FindJobKeyPrefix(definition.Service, plainKey, definition.Method) is { } prefix)
            {
                key = prefix == $"{name}/" ? plainKey : Validate(definition.Service, prefix + plainKey);
            }

            check.Run(MeshSendKind.Message, definition.Service, key, definition.Method);
        });
        return key;
    }

    /// <summary>Returns an error if the filters need a caller, and a schedule has none. No run of such a schedule could start.</summary>
    /// <remarks>Any other exception may be temporary, or may concern only one tenant, so it must not keep the node from starting.</remarks>
    public string? FindMissingCaller(string name, ScheduleDefinition definition, DateTimeOffset now)
    {
        if (definition.Context is not null)
        {
            return null;
        }

        try
        {
            Choose(name, definition, now, manualId: null);
            return null;
        }
        catch (Exception exception) // filters may throw anything
        {
            return exception is MeshException { Code: "unauthenticated" or "forbidden" }
                ? $"The schedule '{name}' has no caller, and a send filter refuses its runs. Give the schedule a caller with "
                    + $"options.WithContext. Cause: {exception.ReadMessage()}"
                : null;
        }
    }

    private static string Validate(string service, string key) => (RequestKey.FaultOf(key) ?? new DurableKey(service, key).Validate()) is { } error
        ? throw new InvalidOperationException($"The result of GetJobKeyPrefix makes the key invalid: {error}")
        : key;
}
