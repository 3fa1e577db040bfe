using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh;

/// <summary>Optional settings of a <see cref="MeshTestCluster"/>.</summary>
public sealed class MeshTestOptions
{
    /// <summary>A delegate that registers the dependencies of your services in each node's dependency injection container.</summary>
    public Action<IServiceCollection>? Services { get; init; }

    /// <summary>
    /// A delegate that receives each log line of the nodes, for example xUnit's <c>output.WriteLine</c>. Test runners show this output when
    /// a test fails.
    /// </summary>
    public Action<string>? Log { get; init; }

    /// <summary>
    /// The application's configuration, such as its <c>appsettings.json</c>. The nodes read its section <c>Mesh</c>, as <c>AddMesh</c> does.
    /// <see cref="Hocon"/> overrides these settings.
    /// </summary>
    /// <remarks>
    /// The nodes then ignore the store, directories, certificates, audit file and upstreams in Mesh's settings, whether the configuration or
    /// code names them. Only <see cref="Hocon"/> can name those. Services that take an <see cref="IConfiguration"/> do not get this one,
    /// because it can have the application's connection strings. Mesh cannot replace a database that your own code names, such as an
    /// Akka.NET journal.
    /// </remarks>
    /// <exception cref="ArgumentException">The value is the section <c>Mesh</c>, and not the configuration that contains that section.</exception>
    public IConfiguration? Configuration
    {
        get;
        init => field = value is IConfigurationSection section && section.Key.Equals("Mesh", StringComparison.OrdinalIgnoreCase)
            ? throw new ArgumentException(
                $"Cannot use the section {section.Path} as a test's configuration. Pass the configuration that contains this section.",
                nameof(Configuration))
            : value;
    }

    /// <summary>
    /// Settings for all nodes, in the HOCON format of configuration files, for example <c>mesh.services.cart.passivate-after = 30m</c>.
    /// The store stays in memory, unless you set <c>store</c>, <c>postgres</c>, <c>directory</c> or <c>local-directory</c> in <c>mesh.state</c>.
    /// </summary>
    public string Hocon { get; init; } = "";

    /// <summary>
    /// The maximum real time for each operation of the cluster, such as starting or killing a node. The default is 30 seconds.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long the cluster's waits allow, in real time, for a method or step that awaits something outside Mesh, such as an HTTP call or a
    /// task of the test. The test then continues, and the log names the method. The default is 100 ms, or 500 ms on SQLite and PostgreSQL.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value is not positive.</exception>
    public TimeSpan? Grace
    {
        get;
        init => field = value <= TimeSpan.Zero ? throw new ArgumentOutOfRangeException(nameof(Grace), value, "The grace must be positive.") : value;
    }

    /// <summary>
    /// Whether schedules start their runs when the test's clock reaches an occurrence. By default, only
    /// <see cref="MeshTestCluster.TriggerAsync"/> starts a run, so that a test that moves its clock by days starts no unrelated jobs.
    /// </summary>
    public bool RunSchedules { get; init; }

    /// <summary>The clock that measures <see cref="Timeout"/> while a node starts. Only the test kit's own tests replace it.</summary>
    internal TimeProvider StartClock { get; init; } = TimeProvider.System;
}
