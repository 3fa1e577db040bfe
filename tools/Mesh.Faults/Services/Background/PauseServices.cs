namespace Mesh.Faults.Services;

/// <summary>Pauses and resumes background work, as an application's own admin page would.</summary>
[MeshService(PauseServices.Control)]
internal interface IPauseControl
{
    ValueTask Pause(string service);

    ValueTask Resume(string service);

    /// <summary>Returns whether all nodes report that no work of the service runs.</summary>
    ValueTask<bool> IsIdle(string service);
}

/// <summary>The service of the scenario in which work is paused.</summary>
internal static class PauseServices
{
    internal const string Control = "pause-control";

    internal static void AddTo(MeshBuilder mesh) => mesh.AddService<IPauseControl, ControlService>();

    private sealed class ControlService(IMeshBackground background) : IPauseControl
    {
        public async ValueTask Pause(string service) =>
            await background.PauseAsync(PauseTarget.Service(service), reason: "The dependency is down.");

        public async ValueTask Resume(string service) => await background.ResumeAsync(PauseTarget.Service(service));

        public async ValueTask<bool> IsIdle(string service) =>
            await background.GetOverviewAsync() is { Warnings.Count: 0 } overview
            && overview.Summaries.Single(summary => summary.Name == service).Counts[BackgroundState.Running].Value == 0;
    }
}
