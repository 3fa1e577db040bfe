namespace Mesh.Workflows.Tests.Cron;

// recipe: docs/guides/filters.md
public sealed record Caller(string Tenant, bool HasAllTenants = false);

public sealed class TenantFilter(IMeshContext<Caller> caller) : IMeshSendFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        // A key sets its own reminders and timers, and OnSend has checked messages and events.
        var isBackground = call.Kind is MeshCallKind.Message or MeshCallKind.Event or MeshCallKind.Reminder or MeshCallKind.Timer;
        if (!call.IsOperator && (!isBackground || call.IsWorkflowCall))
        {
            ThrowIfForeign(call.Key);
        }

        return next(call);
    }

    public void OnSend(MeshSend send)
    {
        // A key can send within its own tenant without a caller, as an activation hook does. All other code needs a caller.
        var isWithinTenant = send.SenderKey.Split('/') is [var tenant, _, ..]
            && send.Key.StartsWith($"{tenant}/", StringComparison.Ordinal);
        if (!send.IsOperator && !isWithinTenant && send.Key != send.SenderKey)
        {
            ThrowIfForeign(send.Key);
        }
    }

    // A job's ID is its key, so OnSend also keeps other tenants from canceling the job.
    public string? GetJobKeyPrefix(MeshSend send)
    {
        if (caller.TryGetValue(out var known) && !known.HasAllTenants)
        {
            return $"{known.Tenant}/";
        }

        if (send.SenderKey.Split('/') is [var tenant, _, ..])
        {
            return $"{tenant}/";
        }

        return send.IsOperator || known is not null ? null : throw MeshException.Unauthenticated("A job needs a caller.");
    }

    private void ThrowIfForeign(string key)
    {
        if (!caller.Value.HasAllTenants && !key.StartsWith($"{caller.Value.Tenant}/", StringComparison.Ordinal))
        {
            throw MeshException.Forbidden("The key belongs to another tenant.");
        }
    }
}
// end recipe
