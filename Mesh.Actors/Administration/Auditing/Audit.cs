using System.Text.Json;
using Mesh.Inspection;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging;

namespace Mesh.Administration;

/// <summary>
/// Records who changed what: in the log as <c>Mesh.Audit</c>, and in <c>mesh.audit.file</c> if configured. Thread-safe.
/// </summary>
/// <remarks>Secrets are removed first: see <see cref="Redaction"/>.</remarks>
internal sealed class Audit
{
    /// <summary>The log category.</summary>
    internal const string Category = "Mesh.Audit";

    /// <summary>Most refusals recorded per second, so that repeated attempts can't fill the disk.</summary>
    internal const int MostRefusals = 20;

    /// <summary>How many of them also go to the log.</summary>
    internal const int ShownRefusals = 5;

    private const string Begun = "begun";
    private const string Refusal = "refused";
    private const int LongestText = 2_000;

    private readonly string _node;
    private readonly AuditFile? _file;
    private readonly TimeProvider _clock;
    private readonly ILogger _log;
    private readonly LineRateLimiter _refusalLimit;
    private readonly LineRateLimiter _logLimit;
    private long _ids;

    /// <param name="node">The node's name.</param>
    /// <param name="file">Path of the audit file; empty for none.</param>
    /// <param name="logs">Creates the logger.</param>
    /// <param name="clock">Dates the entries, and limits the rate of refusals.</param>
    public Audit(string node, string file, ILoggerFactory logs, TimeProvider clock)
    {
        _node = node;
        _file = file.Length == 0 ? null : new AuditFile(file);
        _clock = clock;
        _log = logs.CreateLogger(Category);
        _refusalLimit = new LineRateLimiter(clock, MostRefusals);
        _logLimit = new LineRateLimiter(clock, ShownRefusals);
    }

    /// <summary>Logs an error at start if the audit file can't be written.</summary>
    public void Check()
    {
        if (_file?.CheckWritable() is { } fault)
        {
            _log.NothingAuditable(fault);
        }
    }

    /// <summary>Records that an action begins; the entry is on disk when this returns.</summary>
    /// <returns>The action, whose outcome must be recorded; or a fault, in which case it must not run.</returns>
    public (AuditedAction? Action, string? Fault) Begin(AuditCaller who, string command)
    {
        var id = Interlocked.Increment(ref _ids);
        if (Write(who, id, command, Begun, null) is not { } fault)
        {
            return (new AuditedAction(this, who, id, command), null);
        }

        _log.NotDone(_node, Clean(who.ToString()), Clean(command), fault);
        return (null, fault);
    }

    /// <summary>Records a refused request.</summary>
    /// <param name="who">The caller.</param>
    /// <param name="command">The command it asked for; null for a session as a whole.</param>
    /// <param name="why">Why it was refused.</param>
    public void RecordRefusal(AuditCaller who, string? command, string why)
    {
        if (_refusalLimit.Allows(out var omitted))
        {
            LogFault(Write(who, Interlocked.Increment(ref _ids), command, Refusal, why, omitted));
        }
    }

    /// <summary>Records the outcome of an action.</summary>
    internal void End(AuditCaller who, long id, string command, string outcome, string? detail) =>
        LogFault(Write(who, id, command, outcome, detail));

    private string? Write(AuditCaller who, long id, string? command, string outcome, string? detail, int omitted = 0)
    {
        var entry = new AuditEntry(
            _clock.GetUtcNow(),
            _node,
            id,
            who.Port,
            who.Token is null ? null : Clean(who.Token),
            who.Certificate is null ? null : Clean(who.Certificate),
            Clean(who.Address),
            who.Role,
            command is null ? null : Clean(command),
            outcome,
            detail is null ? null : Clean(detail),
            omitted == 0 ? null : omitted);
        var fault = _file?.Append([.. JsonSerializer.SerializeToUtf8Bytes(entry, AuditJson.Default.AuditEntry), (byte)'\n']);
        if (fault is not null && outcome == Begun)
        {
            return fault;
        }

        var silent = 0;
        if (outcome == Refusal && !_logLimit.Allows(out silent))
        {
            return null;
        }

        WriteToLog(entry, Clean(who.ToString()), omitted + silent);
        return fault;
    }

    private void WriteToLog(AuditEntry entry, string who, int omitted)
    {
        var (role, command) = (entry.Role ?? "caller", entry.Command ?? "session");
        var detail = entry.Detail is null ? "" : $": {entry.Detail}";
        var others = omitted == 0 ? "" : $" ({omitted} earlier refusals were not logged)";
        if (entry.Outcome is Begun or "done")
        {
            _log.Audited(entry.Id, who, role, command, entry.Outcome, detail, others);
        }
        else
        {
            _log.AuditedFailure(entry.Id, who, role, command, entry.Outcome, detail, others);
        }
    }

    private void LogFault(string? fault)
    {
        if (fault is not null)
        {
            _log.AuditLineLost(fault);
        }
    }

    // The text comes from outside: redact secrets before truncating could split them, escape line ends, limit the length.
    private static string Clean(string text)
    {
        var safe = Redaction.Of(text);
        return TerminalText.Escape(safe.Length <= LongestText ? safe : $"{safe[..LongestText]}...");
    }
}

/// <summary>An audited action in progress.</summary>
internal sealed class AuditedAction(Audit audit, AuditCaller who, long id, string command)
{
    /// <summary>Records the outcome.</summary>
    /// <param name="outcome">See <see cref="AuditEntry.Outcome"/>.</param>
    /// <param name="detail">The reason, if there is one.</param>
    public void End(string outcome, string? detail = null) => audit.End(who, id, command, outcome, detail);
}
