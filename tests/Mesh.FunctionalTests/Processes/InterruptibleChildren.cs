using System.Runtime.CompilerServices;
using Mesh.Node.Startup;

namespace Mesh.FunctionalTests.Processes;

/// <summary>
/// Lets SIGINT end the processes that tests start, as in a terminal. A shell makes its background jobs ignore it, and their
/// children inherit this.
/// </summary>
internal static class InterruptibleChildren
{
    [ModuleInitializer]
    internal static void Restore() => InheritedSignals.Restore(InheritedSignals.Interrupt);
}
