namespace Mesh.Faults.Services;

/// <summary>Registers the services of the scenarios in which work floods, hangs, takes all connections, is paused or is scheduled.</summary>
internal static class ContainmentServices
{
    /// <summary>The variable with the application's connection string. Without it, a node does not offer these services.</summary>
    internal const string Variable = "FAULTS_CONTAINMENT";

    internal static string? ConnectionString { get; } = Environment.GetEnvironmentVariable(Variable);

    /// <summary>The scenario's folder.</summary>
    internal static string Folder => Environment.GetEnvironmentVariable(BacklogServices.Variable)!;

    internal static void AddTo(MeshBuilder mesh)
    {
        if (ConnectionString is not null)
        {
            FloodServices.AddTo(mesh);
            StuckServices.AddTo(mesh);
            ReportServices.AddTo(mesh);
            PauseServices.AddTo(mesh);
            ScheduleServices.AddTo(mesh);
        }
    }
}
