using Mesh.Services;

namespace Mesh.Workflows;

/// <summary>Lets the test kit await or discard the steps of a node.</summary>
internal sealed class StepWork(IEnumerable<WorkflowEngine> engines) : IBackgroundWork
{
    public IEnumerable<string> DescribeRunning() => engines
        .Where(engine => engine.Steps.Workers.IsHandingOver || engine.Steps.Active > 0)
        .Select(engine => $"a step of '{engine.Definition.Service}'");

    public void Discard()
    {
        foreach (var engine in engines)
        {
            engine.Steps.Workers.Clear();
            engine.Steps.StopAll();
            engine.Monitor.Blocked.RemoveWhere(static _ => true);
        }
    }
}
