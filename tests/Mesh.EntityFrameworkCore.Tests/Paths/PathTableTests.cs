using System.Reflection;
using Mesh.Contracts;
using Mesh.Workflows;

namespace Mesh.EntityFrameworkCore.Tests.Paths;

/// <summary>Runs the probes of <see cref="PathTable"/>, and compares the table's paths with the product.</summary>
public sealed class PathTableTests(PathCluster app) : IClassFixture<PathCluster>
{
    /// <summary>The interfaces and members that start none of the paths.</summary>
    private static readonly string[] WithoutPath =
    [
        // They read or change only the current key, call or instance.
        "IState", "IStateMap", "ILocal", "IKeyActivation", "IMeshOperation", "IMeshContext", "IMeshTransaction", "IMeshDb",
        "IMesh.WithContext", "IOutgoingMessages.WithContext", "IEvents.Unsubscribe", "IReminders.Cancel", "ITimers.Cancel",
        "IWorkflowContext.SleepAsync", "IWorkflowContext.SleepUntilAsync", "IWorkflowContext.ReceiveAsync", "IWorkflowContext.IsChanged",
        "IWorkflowContext.ReceiveRequestAsync", "IWorkflowContext.LoopAsync", "IWorkflowContext.SetView", "IWorkflowRequest",
        "IWorkflowContext.RaceAsync",

        // It reaches an Akka.NET actor, and no service. A route makes an ordinary call.
        "IActors",

        // The application implements them.
        "IMeshFilter", "IMeshSendFilter", "IStepFilter", "IWorkflowDefinition", "IMeshStartup",

        // They configure or observe a node. A trigger takes the path "run of a schedule".
        "IMeshState", "IMeshBackground", "MeshDbContextExtensions.UseMeshOutbox",

        // They are ordinary calls and queries of a workflow's service, and carry no value with a limit of its own.
        "IWorkflow.CancelAsync", "IWorkflow.GetStatusAsync", "IWorkflow.WaitAsync", "IWorkflow.GetHistoryAsync",
        "IWorkflowControl.RetryAsync", "IWorkflowControl.TerminateAsync", "IWorkflowControl.DeleteAsync",
        "IWorkflowView.GetViewAsync", "WorkflowExtensions.GetResultAsync", "WorkflowExtensions.WhereInstance",

        // They only wake a key, which then runs a message, a reminder or a timer.
        "IOutboxReceipt.Notify", "RequestKind.MailboxNotification", "RequestKind.Refresh", "RequestKind.MailboxTurn",
        "RequestKind.TimerTurn", "RequestKind.ReminderChange",
    ];

    public static TheoryData<string, string> Probes => GetProbes(PathTable.InMemory);

    [Theory]
    [MemberData(nameof(Probes))]
    public Task Cell_WhenItsPathRuns_Holds(string path, string check) => RunProbeAsync(app, PathTable.InMemory, path, check);

    [Fact]
    public void Table_ComparedWithTheProduct_HasEveryPath()
    {
        PathRow[] rows = [.. PathTable.InMemory, .. PathTable.InPostgres];
        var decided = rows.SelectMany(row => row.EntryPoints.Concat(row.Filters.Kinds.Select(GetName))).Concat(WithoutPath).ToHashSet();
        string[] entryPoints = [.. FindMembers(), .. FindKinds(), .. app.Routes];

        string[] undecided = [.. entryPoints.Where(name => !decided.Contains(name) && !decided.Contains(GetTypeName(name))).Distinct()];
        string[] obsolete = [.. decided.Except(entryPoints).Except(entryPoints.Select(GetTypeName))];

        Assert.True(
            undecided.Length == 0,
            $"These entry points are not in the table: {string.Join(", ", undecided)}. Add a row to PathTable, and decide each of its "
            + "cells. If an entry point neither calls, sends nor publishes, add it to WithoutPath.");
        Assert.Empty(obsolete);
    }

    internal static TheoryData<string, string> GetProbes(PathRow[] rows)
    {
        var probes = new TheoryData<string, string>();
        foreach (var row in rows)
        {
            foreach (var (check, _) in row.Cells.Where(cell => cell.Value.RunProbeAsync is not null))
            {
                probes.Add(row.Name, check);
            }
        }

        return probes;
    }

    internal static Task RunProbeAsync(PathCluster app, PathRow[] rows, string path, string check)
    {
        var row = rows.Single(row => row.Name == path);
        return row.Cells[check].RunProbeAsync!(app, row.RunAsync);
    }

    /// <summary>Returns the methods of every public interface, and those of the classes through which code can call or send.</summary>
    private static IEnumerable<string> FindMembers()
    {
        Type[] classes =
        [
            typeof(MeshClient), typeof(MeshOutboxHosting), typeof(MeshDbContextExtensions), typeof(WorkflowExtensions),
            typeof(WorkflowTargetExtensions),
        ];
        var interfaces = classes.Select(type => type.Assembly).Distinct().SelectMany(assembly => assembly.GetExportedTypes())
            .Where(type => type.IsInterface);
        const BindingFlags Declared = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;
        return
            from type in interfaces.Concat(classes)
            let name = type.Name.Split('`')[0]
            let methods = type.GetMethods(Declared)
            from member in methods.Length > 0 && methods.All(method => method.IsSpecialName)
                ? [name]
                : methods.Where(method => !method.IsSpecialName).Select(method => $"{name}.{method.Name}")
            select member;
    }

    private static IEnumerable<string> FindKinds() =>
        new[] { typeof(MeshCallKind), typeof(MeshSendKind), typeof(RequestKind) }.SelectMany(type => Enum.GetValues(type).Cast<Enum>())
            .Select(GetName);

    private static string GetName(Enum kind) => $"{kind.GetType().Name}.{kind}";

    private static string GetTypeName(string member) => member.Split('.')[0];
}

/// <summary>Runs the probes of the paths through an outbox.</summary>
public sealed class PostgresPathTableTests(PostgresPathCluster app) : IClassFixture<PostgresPathCluster>
{
    public static TheoryData<string, string> Probes => PathTableTests.GetProbes(PathTable.InPostgres);

    [PostgresTheory]
    [MemberData(nameof(Probes))]
    public Task Cell_WhenItsPathRuns_Holds(string path, string check) =>
        PathTableTests.RunProbeAsync(app, PathTable.InPostgres, path, check);
}
