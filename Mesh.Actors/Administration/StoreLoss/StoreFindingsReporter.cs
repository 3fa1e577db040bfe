using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Administration;

/// <summary>Logs each new finding about the database once, and keeps its alarm up to date. Not thread-safe.</summary>
internal sealed class StoreFindingsReporter(NodeContext node)
{
    private StoreFindings _reported = StoreFindings.None;

    public void Update(StoreFindings findings)
    {
        if (findings.SchemaDefects is { } defects && defects != _reported.SchemaDefects)
        {
            node.Log.StoreSchemaDefective(defects);
        }

        // An operator may have granted the privileges on purpose, and could not end an alarm about them.
        if (findings.WiderPrivileges is { } privileges && privileges != _reported.WiderPrivileges)
        {
            node.Log.StorePrivilegesWider(privileges);
        }

        if (findings.LongTransaction is { } transaction && transaction != _reported.LongTransaction)
        {
            node.Log.StoreSlowedByTransaction(transaction);
        }

        SetAlarm("store-schema", "Database objects need repair", findings.SchemaDefects);
        SetAlarm("store-long-transaction", "A long transaction slows down the store", findings.LongTransaction);
        _reported = findings;
    }

    private void SetAlarm(string kind, string summary, string? finding)
    {
        if (finding is null)
        {
            node.Alarms.Clear(kind, node.Name);
        }
        else
        {
            node.Alarms.Raise(kind, node.Name, $"{summary}: {finding}.");
        }
    }
}
