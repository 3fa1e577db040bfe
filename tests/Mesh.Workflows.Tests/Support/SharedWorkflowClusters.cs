using Mesh.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Mesh.Workflows.Tests;

/// <summary>The clusters of a <see cref="WorkflowTest"/> class whose tests all have the same services, and the objects they use.</summary>
public sealed class SharedWorkflowClusters : SharedClusters
{
    public FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public Scripts Scripts { get; } = new();

    /// <summary>Receives log lines, and configures nodes that start later; null between two tests.</summary>
    public WorkflowTest? CurrentTest { get; set; }
}
