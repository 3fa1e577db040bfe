using System.Text.Json;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Gateway.Dashboard.Forms;
using Mesh.Workflows;

namespace Mesh.Gateway.Dashboard.Workflows;

/// <summary>Resumes, retries, cancels or terminates an instance. Asks before an action that cannot be undone.</summary>
internal static class WorkflowActions
{
    internal const string Resume = "resume";
    internal const string Retry = "retry";
    internal const string Cancel = "cancel";
    internal const string Terminate = "terminate";

    /// <summary>Identifies the run of an instance. A key can be started again.</summary>
    internal static string GetFingerprint(WorkflowStatus<JsonElement?> status) => Change.GetFingerprint(status.StartedAt?.UtcTicks);

    internal static void Map(IEndpointRouteBuilder app)
    {
        app.MapGet(OperatorPaths.WorkflowAction, ConfirmAsync);
        app.MapForm(OperatorPaths.WorkflowAction, Parse);
    }

    private static Task ConfirmAsync(HttpContext context)
    {
        var request = ActionModel.Parse(context.Request.Query);
        var (operations, (service, key)) = (context.RequestServices.GetService<IWorkflowOperations>(), request.Address);
        if (operations is null || request.Error is not null)
        {
            return OperatorPage.ShowErrorAsync(context, "Invalid request", request.Error ?? WorkflowPages.NoWorkflows);
        }

        return OperatorPage.ShowAsync<ActionPage>(context, request.Address.Command, async aborted =>
        {
            var (status, error) = await PageErrors.CatchAsync(
                token => operations.GetStatusAsync(service, key, token), context.RequestServices.GetRequiredService<TimeProvider>(), aborted);
            return (request with { Status = status }, status switch
            {
                { Phase: WorkflowPhase.NotStarted } => WorkflowPages.CreateNotFound(request.Address),
                { EndedAt: not null } when request.Verb != Retry => CreateEnded(status),
                _ => error,
            });
        });
    }

    private static (Change?, PageError?) Parse(HttpContext context, IFormCollection form)
    {
        var request = ActionModel.Parse(context.Request.Query);
        var (operations, (service, key)) = (context.RequestServices.GetService<IWorkflowOperations>(), request.Address);
        if (operations is null || request.Error is not null)
        {
            return (null, request.Error ?? WorkflowPages.NoWorkflows);
        }

        var reason = request.Verb == Terminate && $"{form["reason"]}".Trim() is { Length: > 0 } text ? text : null;
        var command = $"workflows {request.Verb} {service} {key}" + (reason is null ? "" : $" --reason {reason}");
        return (new(command, request.Address.Url, (_, token) => RunAsync(token)), null);

        async Task<ChangeResult> RunAsync(CancellationToken cancellationToken)
        {
            var status = await operations.GetStatusAsync(service, key, cancellationToken);
            if (status.Phase == WorkflowPhase.NotStarted)
            {
                return ChangeResult.From(WorkflowPages.CreateNotFound(request.Address));
            }

            Change.ThrowUnless(GetFingerprint(status) == form["confirmed"], "the key was started again after the confirmation");
            if (request.Verb == Cancel)
            {
                var (after, hadEnded) = await operations.CancelAsync(service, key, cancellationToken);
                return hadEnded ? ChangeResult.From(CreateEnded(after)) : new(new("Requested the cancellation of the instance.", []));
            }

            var (change, result) = request.Verb switch
            {
                Resume => (operations.ResumeAsync(service, key, cancellationToken), "Resumed the instance."),
                Retry => (operations.RetryAsync(service, key, cancellationToken), "Retried the instance."),
                _ => (operations.TerminateAsync(service, key, reason, cancellationToken), "Terminated the instance."),
            };
            await change;
            return new(new(result, []));
        }
    }

    private static PageError CreateEnded(WorkflowStatus<JsonElement?> status) =>
        new(StatusCodes.Status409Conflict, "already-ended", $"The instance has ended: it is {status.Phase}.");
}

/// <summary>An action that an operator has requested for an instance.</summary>
internal sealed record ActionModel(InstanceAddress Address, string Verb)
{
    /// <summary>The status that the confirmation shows; null if it could not be read.</summary>
    public WorkflowStatus<JsonElement?>? Status { get; init; }

    public string Url => OperatorPaths.CreateUrl(OperatorPaths.WorkflowAction, ("service", Address.Service), ("key", Address.Key), ("verb", Verb));

    /// <summary>Why the request is invalid; null if it is valid.</summary>
    public PageError? Error => Verb is WorkflowActions.Resume or WorkflowActions.Retry
        or WorkflowActions.Cancel or WorkflowActions.Terminate
        ? Address.Error
        : new(StatusCodes.Status400BadRequest, "invalid-query", "The action must be resume, retry, cancel or terminate.");

    public static ActionModel Parse(IQueryCollection query) => new(InstanceAddress.Parse(query), $"{query["verb"]}");
}
