using System.Net;

namespace Mesh.Workflows.Tests.Recipes.Jobs;

// recipe: docs/guides/background-jobs.md
[MeshService("mail"), MeshInternal]   // HTTP callers must not run these methods
public interface IMailJobs
{
    Task SendWelcome(string user, CancellationToken cancellationToken = default);

    Task SendTips(string user, CancellationToken cancellationToken = default);

    Task SendDigest(CancellationToken cancellationToken = default);
}

public interface IMailer
{
    Task<HttpResponseMessage> SendAsync(string recipient, string subject, string idempotencyKey, CancellationToken cancellationToken);
}

public sealed class MailJobs(IMailer mailer, IMeshOperation operation) : IMailJobs, IFailedMessageHandler
{
    public Task SendWelcome(string user, CancellationToken cancellationToken) => SendAsync(user, "Welcome", cancellationToken);

    [MessageOptions(MaxAttempts = 3, TimeoutSeconds = 60)]
    public Task SendTips(string user, CancellationToken cancellationToken) => SendAsync(user, "Tips", cancellationToken);

    // Every attempt of a scheduled job has the same due time, even if it runs late.
    public Task SendDigest(CancellationToken cancellationToken) =>
        SendAsync("sales", $"Digest of {operation.DueTime:yyyy-MM-dd}", cancellationToken);

    // Runs after the last attempt. True removes the job, and false parks it for an operator.
    public ValueTask<bool> TryHandleAsync(FailedMessage failed, CancellationToken cancellationToken) =>
        new(failed.Method == nameof(SendTips));

    private async Task SendAsync(string recipient, string subject, CancellationToken cancellationToken)
    {
        using var response = await mailer.SendAsync(recipient, subject, idempotencyKey: operation.Id!, cancellationToken);
        if (response.StatusCode == HttpStatusCode.TooManyRequests)
        {
            throw MeshException.RetryLater(response.Headers.RetryAfter?.Delta ?? TimeSpan.FromMinutes(1), "The provider answers 429.");
        }

        response.EnsureSuccessStatusCode();
    }
}
// end recipe
