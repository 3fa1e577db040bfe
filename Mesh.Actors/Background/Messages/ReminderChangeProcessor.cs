using System.Text.Json;
using Mesh.Keys;
using Mesh.Storage;

namespace Mesh.Background;

/// <summary>Commits a <see cref="ReminderChange"/> in the key's turn. No method, hook or filter of the application runs.</summary>
internal readonly struct ReminderChangeProcessor(IMailboxScope context, MailboxProcessor mailbox)
{
    /// <summary>Replies with the number of changed reminders, as JSON.</summary>
    public async ValueTask<Reply> ChangeAsync(Request request)
    {
        if (request.IsExternal || ReminderChange.Parse(request.Payload.Span) is not { } change)
        {
            return Reply.Rejected(Reason.UnknownMethod, "the service has no such method. Only Mesh itself can make this call.");
        }

        using var deadline = context.CreateDeadline(request.TimeLeft);
        var (loaded, rejection) = await context.LoadAsync(request, deadline).ConfigureAwait(false);
        if (loaded is null)
        {
            return rejection;
        }

        var (reminders, count) = change.Apply(loaded.Reminders, context.Clock.GetUtcNow());
        var reply = Reply.With(JsonSerializer.SerializeToUtf8Bytes(count));
        if (count == 0)
        {
            return reply;
        }

        var changes = context.BeginChanges(loaded);
        changes.Reminders = reminders;
        var result = await context.CommitAsync(loaded, changes, CommitOutcome.Refused).ConfigureAwait(false);
        if (!change.Deletes)
        {
            mailbox.RequestTurn();
        }

        return StoreReplies.FromCommit(result, reply);
    }
}
