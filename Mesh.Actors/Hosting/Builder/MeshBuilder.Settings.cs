using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Primitives;

namespace Mesh;

/// <content>The settings that a program gives in code, and the files that it names.</content>
public sealed partial class MeshBuilder
{
    private const string Origin = "set in code";

    private readonly HoconObject _settings = new();
    private readonly List<(string Path, bool IsOptional)> _files = [];

    /// <summary>Whether the node's configuration is complete: code then adds services and their settings alone.</summary>
    internal bool IsConfigured { get; init; }

    /// <summary>The random number in the default name of a replica.</summary>
    internal int NameSuffix { get; set; } = NodeEnvironment.CreateNameSuffix();

    /// <summary>Whether the node has the default store of the Development environment, whatever the host's environment is.</summary>
    internal bool IsDevelopment { get; set; }

    /// <summary>Whether the application has no seeds, and a test host has added them.</summary>
    internal bool HasSeedsOfTest { get; set; }

    /// <summary>The files, lowest precedence first.</summary>
    internal IReadOnlyList<(string Path, bool IsOptional)> Files => _files;

    /// <summary>What code has set.</summary>
    internal Config Settings => HoconTree.ConfigOf(_settings);

    /// <summary>
    /// Sets any key of <c>reference.conf</c>, such as <c>mesh.node.port</c>. HOCON files, the host's configuration and <c>MESH_</c>
    /// environment variables override the value.
    /// </summary>
    /// <param name="key">The full path of the key.</param>
    /// <param name="value">
    /// The value in HOCON syntax, without quotes, such as <c>4053</c>, <c>30s</c> or <c>on</c>. Separate the entries of a list with commas.
    /// </param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder Set(string key, string value)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        ArgumentNullException.ThrowIfNull(value);
        ThrowIfConfigured();

        HoconTree.Set(_settings, [.. SettingsTree.Parts(key)], HoconTree.Text(value, Origin));
        return this;
    }

    /// <summary>
    /// Adds a HOCON configuration file. The file overrides settings in code and files that were added earlier. The host's configuration and
    /// <c>MESH_</c> environment variables override the file.
    /// </summary>
    /// <param name="path">
    /// The path of the file. A relative path starts at the host's content root, like the path of <c>appsettings.json</c>.
    /// </param>
    /// <param name="optional">Whether a missing file is ignored.</param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder AddHoconFile(string path, bool optional = false)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        ThrowIfConfigured();

        _files.Add((path, optional));
        return this;
    }

    /// <summary>Adds a byte-level service, and configures its settings. The deployment's configuration overrides these settings.</summary>
    /// <typeparam name="TService">See <see cref="AddService{TService}(string)"/>.</typeparam>
    /// <param name="name">The service's name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <param name="configure">Changes the service's settings.</param>
    /// <exception cref="ArgumentException">The name is invalid or already in use, or the class is not a service.</exception>
    public MeshBuilder AddService<TService>(string name, Action<ServiceSettings> configure)
        where TService : class => AddService<TService>(name).ConfigureService(name, configure);

    /// <summary>Adds a typed service, and configures its settings. The deployment's configuration overrides these settings.</summary>
    /// <remarks>
    /// <para>
    /// You need not register the class in the container. If you do, for example with <c>AddHttpClient</c>, Mesh resolves it for each
    /// request. A singleton is shared, if the class takes nothing from the request. Startup fails for a registration of the class that
    /// Mesh cannot use, and for a decorator of the class. To run code around each call, use a filter.
    /// </para>
    /// <para>
    /// Mesh finds the service's features by reading the constructors of the service and its dependencies. It cannot see into factories,
    /// or follow an interface that is registered after <c>AddMesh</c>. In these cases, add the parameter to the service's constructor.
    /// </para>
    /// <para>
    /// An optional parameter of a dependency, such as <c>IEvents? events = null</c>, is null unless the service has that feature.
    /// </para>
    /// <para>
    /// At startup, the node resolves each dependency once, with the placeholder key <c>start</c> and without state. If a dependency
    /// fails after it has used the key or the state, the node logs a warning (event 2372) and starts. Any other failure stops the
    /// startup.
    /// </para>
    /// </remarks>
    /// <typeparam name="TContract">See <see cref="AddService{TContract, TService}()"/>.</typeparam>
    /// <typeparam name="TService">The class that implements the contract. The class must have one public constructor.</typeparam>
    /// <param name="configure">Changes the service's settings.</param>
    /// <exception cref="ArgumentException">Another service has the same name.</exception>
    public MeshBuilder AddService<TContract, TService>(Action<ServiceSettings> configure)
        where TContract : class
        where TService : class, TContract
    {
        AddService<TContract, TService>();
        return typeof(TContract).GetCustomAttribute<MeshServiceAttribute>() is { } contract ? ConfigureService(contract.Name, configure) : this;
    }

    /// <summary>Changes the settings of a service. The service can be one that only other nodes offer.</summary>
    /// <param name="name">The service's name.</param>
    /// <param name="configure">Changes the service's settings.</param>
    public MeshBuilder ConfigureService(string name, Action<ServiceSettings> configure)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(configure);

        return SetServiceSettings(["mesh", "services", name], configure);
    }

    /// <summary>
    /// Changes the settings of all services, as <c>mesh.service-defaults</c> does. The settings of one service and the deployment's
    /// configuration override these settings.
    /// </summary>
    /// <param name="configure">Changes the settings.</param>
    /// <exception cref="InvalidOperationException">The node was given its complete configuration, so code cannot change it.</exception>
    public MeshBuilder ConfigureServiceDefaults(Action<ServiceSettings> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        ThrowIfConfigured("mesh.service-defaults");
        return SetServiceSettings(["mesh", "service-defaults"], configure);
    }

    private MeshBuilder SetServiceSettings(string[] section, Action<ServiceSettings> configure)
    {
        var settings = new ServiceSettings();
        configure(settings);
        foreach (var setting in ServiceSettingTable.All)
        {
            if (setting.Format(settings) is { } value)
            {
                HoconTree.Set(_settings, [.. section, setting.Key], HoconTree.Text(value, Origin));
            }
        }

        return this;
    }

    /// <summary>Throws at the line that is wrong, so that a fault can name whose code it is.</summary>
    private void ThrowIfConfigured(string setting = "the setting", [CallerMemberName] string method = "")
    {
        if (IsConfigured)
        {
            throw new InvalidOperationException(
                $"{method} cannot be used here, because this node was given its complete configuration. "
                + $"Put {setting} into that configuration, or call AddMesh on the host builder (IHostApplicationBuilder).");
        }
    }
}
