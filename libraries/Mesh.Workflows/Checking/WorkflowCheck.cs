using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;
using Mesh.Administration;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;

namespace Mesh.Workflows;

/// <summary>Checks new workflow code against the instances of a running system, before the code is deployed.</summary>
[SuppressMessage("ApiDesign", "RS0026", Justification = "The overloads differ in a required parameter.")]
public static class WorkflowCheck
{
    /// <summary>Replays the running and blocked instances of an export. No step runs, and nothing is sent or stored.</summary>
    /// <param name="path">A file that <c>pbm state export</c> has written.</param>
    /// <param name="configure">Adds the workflows, and sets the JSON options, as the application does.</param>
    /// <param name="services">
    /// Supplies the dependencies that workflows use outside steps. All other constructor parameters get placeholders.
    /// </param>
    /// <exception cref="FormatException">The file is not a complete export.</exception>
    /// <exception cref="MeshConfigurationException">No workflow was added, or one is invalid.</exception>
    public static WorkflowCheckResult Replay(string path, Action<MeshBuilder> configure, IServiceProvider? services = null)
    {
        using var export = new StreamReader(path); // detects UTF-16, which Windows PowerShell writes
        return Replay(export, configure, services);
    }

    /// <summary>
    /// Replays the running and blocked instances of an export from a reader. No step runs, and nothing is sent or stored.
    /// </summary>
    /// <param name="export">The output of <c>pbm state export</c>.</param>
    /// <param name="configure">Adds the workflows, and sets the JSON options, as the application does.</param>
    /// <param name="services">Supplies the dependencies that workflows use outside steps.</param>
    /// <exception cref="FormatException">The text is not a complete export.</exception>
    /// <exception cref="MeshConfigurationException">No workflow was added, or one is invalid.</exception>
    public static WorkflowCheckResult Replay(TextReader export, Action<MeshBuilder> configure, IServiceProvider? services = null)
    {
        ArgumentNullException.ThrowIfNull(export);
        ArgumentNullException.ThrowIfNull(configure);
        var mesh = new MeshBuilder();
        configure(mesh);
        if (mesh.Faults.Count > 0 || mesh.Extensions.OfType<WorkflowHosting>().FirstOrDefault() is not { } hosting)
        {
            throw new MeshConfigurationException(
                [.. mesh.Faults.DefaultIfEmpty("There is no workflow to check. Call AddWorkflow in the delegate.")]);
        }

        var provider = new PlaceholderServices(services);
        var replayers = hosting.CreateDefinitions(WorkflowSettings.Read(mesh.Settings), mesh.Json, int.MaxValue)
            .ToDictionary(
                definition => definition.Service, definition => new Replayer(definition, new(definition, provider, ThrottledLog.None)));
        var instances = Read(export, replayers.ContainsKey);
        List<WorkflowCheckFinding> blocked = [], stillBlocked = [], catchingUp = [];
        foreach (var (key, instance, rows) in instances)
        {
            try
            {
                if (FindLate(replayers[key.Service].Replay(key.Key, instance, rows)) is { Length: > 0 } late)
                {
                    catchingUp.Add(new(key.Service, key.Key, $"It would now run {string.Join(", ", late.Select(name => $"'{name}'"))}."));
                }
            }
            catch (WorkflowFaultException fault)
            {
                (instance.Phase == WorkflowPhase.Blocked ? stillBlocked : blocked).Add(
                    new(key.Service, key.Key, fault.ToError().ToPublic(showsCause: true).Message));
            }
        }

        return new(instances.Count, blocked, catchingUp) { StillBlocked = stillBlocked };
    }

    private static string[] FindLate(ReplayResult result)
    {
        using var execution = result.Execution;
        return MethodEnd.FindFault(execution) is { } fault ? throw fault : [.. execution.LateMessages, .. result.Late];
    }

    private static List<(DurableKey Key, Instance Instance, HistoryRow[] Rows)> Read(TextReader export, Func<string, bool> isWorkflow)
    {
        var reader = new StateReader(export);
        var (active, ended) = (new Dictionary<DurableKey, Instance>(), new HashSet<DurableKey>());
        var histories = new Dictionary<DurableKey, List<HistoryRow>>();
        foreach (var item in reader.Read().Where(item => isWorkflow(item.Key.Service) && !ended.Contains(item.Key)))
        {
            try
            {
                if (item is KeyItem { Stored.State: { } state })
                {
                    var stored = JsonElement.Parse(state, new() { MaxDepth = RawJson.Options.MaxDepth }).GetProperty("instance");
                    var instance = InstanceConverter.Unwrap(stored.Deserialize<Instance>(RawJson.Options)!);
                    if (instance.IsActive)
                    {
                        active.TryAdd(item.Key, instance);
                    }
                    else
                    {
                        ended.Add(item.Key);
                    }
                }
                else if (item is EntryItem { Collection: HistoryEntry.Collection, Entry: var entry })
                {
                    histories.TryAdd(item.Key, []);
                    histories[item.Key].Add(HistoryRow.Parse(EntryKeys.Parse<long>(entry.Key), new(Encoding.UTF8.GetString(entry.Value))));
                }
            }
            catch (Exception exception) when (exception is JsonException or KeyNotFoundException or InvalidOperationException)
            {
                throw new FormatException($"{item.Key} in the export is not a workflow instance: {exception.Message}", exception);
            }
        }

        return reader.Incomplete is { } reason
            ? throw new FormatException($"The export is incomplete: {reason}. Export the workflow again.")
            : [.. active.Select(entry => (entry.Key, entry.Value, GetRows(entry.Key)))];

        HistoryRow[] GetRows(DurableKey key) => [.. (histories.GetValueOrDefault(key) ?? []).OrderBy(row => row.Number)];
    }
}
