using Mesh.Inspection;
using Mesh.Inspection.Protocol;

namespace Mesh.Administration;

/// <summary>Authorizes and audits the commands of a session.</summary>
/// <remarks>Commands that viewers may run, or that read the log, change nothing, and are not audited.</remarks>
internal sealed class CommandAuthorization(Audit audit, PbmPeer peer, PbmVerdict verdict)
{
    private AuditedAction? _action;

    /// <summary>Describes the client to command handlers.</summary>
    public string Client => peer.ToAuditCaller(verdict).ToString();

    /// <summary>Authorizes a command before it runs.</summary>
    /// <exception cref="CommandFailedException">The command must not run.</exception>
    public void Authorize(CommandDefinition command, CommandRequest request)
    {
        if ((command.Role <= PbmRole.Viewer || command.ReadsLog) && verdict.Role >= command.Role)
        {
            return;
        }

        var text = AuditText.Of(request, command.Arguments);
        if (verdict.Role < command.Role)
        {
            var why = $"the command requires the role {command.Role.Word()}, but this session has the role {verdict.Role.Word()}";
            audit.RecordRefusal(peer.ToAuditCaller(verdict), text, why);
            throw new CommandFailedException($"\"{request.Palette} {request.Command}\" was not run: {why}.");
        }

        (_action, var fault) = audit.Begin(peer.ToAuditCaller(verdict), text);
        if (fault is not null)
        {
            throw new CommandFailedException(
                $"\"{request.Palette} {request.Command}\" was not run, because it cannot be audited: {fault}.");
        }
    }

    /// <summary>Records that the command has ended.</summary>
    /// <param name="failure">Why it failed; null on success.</param>
    public void Complete(string? failure) => End(failure is null ? "done" : "failed", failure);

    /// <summary>Records that the command was abandoned before its end. Does nothing after <see cref="Complete"/>.</summary>
    public void Abandon() => End("unfinished",
        "the client disconnected, the node stopped, or access was revoked before the command finished");

    private void End(string outcome, string? detail)
    {
        _action?.End(outcome, detail);
        _action = null;
    }
}
