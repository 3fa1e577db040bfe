using System.ComponentModel;
using Mesh.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>Optional settings of a <see cref="MeshTestCluster"/>.</summary>
public sealed class MeshTestOptions
{
    /// <summary>Adds what the services' constructors need, to each node.</summary>
    public Action<IServiceCollection>? Services { get; init; }

    /// <summary>
    /// Writes a line of the nodes' logs to the test's output, for example xunit's <c>output.WriteLine</c>: test runners show it when the
    /// test fails.
    /// </summary>
    public Action<string>? Log { get; init; }

    /// <summary>Settings of the nodes, as in their configuration files: <c>mesh.services.cart.passivate-after = 30m</c>.</summary>
    public string Hocon { get; init; } = "";

    /// <summary>How long the cluster may take in real time for what a test asks of it.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The clock that measures <see cref="Timeout"/> while a node starts. Only the test kit's own tests replace it.</summary>
    internal TimeProvider StartClock { get; init; } = TimeProvider.System;

    /// <inheritdoc cref="Timeout"/>
    [Obsolete("Use Timeout.", DiagnosticId = FormerNames.DiagnosticId)]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public TimeSpan Patience { get => Timeout; init => Timeout = value; }
}
