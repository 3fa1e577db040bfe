using System.Reflection;
using Akka.Configuration;
using Akka.Configuration.Hocon;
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

    /// <summary>The files, lowest precedence first.</summary>
    internal IReadOnlyList<(string Path, bool IsOptional)> Files => _files;

    /// <summary>What code has set.</summary>
    internal Config Settings => HoconTree.ConfigOf(_settings);

    /// <summary>
    /// Sets any key of <c>reference.conf</c>, such as <c>mesh.node.port</c>. Files, the host's configuration and <c>MESH_</c> variables win
    /// over it.
    /// </summary>
    /// <param name="key">The whole key.</param>
    /// <param name="value">The value as HOCON writes it, without quotes: <c>4053</c>, <c>30s</c>, <c>on</c>; a list with commas.</param>
    /// <exception cref="InvalidOperationException">The node has got its whole configuration already.</exception>
    public MeshBuilder Set(string key, string value)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(key);
        ArgumentNullException.ThrowIfNull(value);
        ThrowIfConfigured();

        HoconTree.Set(_settings, [.. SettingsTree.Parts(key)], HoconTree.Text(value, Origin));
        return this;
    }

    /// <summary>
    /// Adds a HOCON file. It wins over settings in code and files that were added before; the host's configuration and <c>MESH_</c> variables
    /// win over it.
    /// </summary>
    /// <param name="path">Its path; a relative one begins at the host's content root, as that of <c>appsettings.json</c>.</param>
    /// <param name="optional">Whether it may be missing.</param>
    /// <exception cref="InvalidOperationException">The node has got its whole configuration already.</exception>
    public MeshBuilder AddHoconFile(string path, bool optional = false)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(path);
        ThrowIfConfigured();

        _files.Add((path, optional));
        return this;
    }

    /// <summary>Adds a service, with settings that the deployment can change.</summary>
    /// <typeparam name="TService">See <see cref="AddService{TService}(string)"/>.</typeparam>
    /// <param name="name">1 to 63 lower-case letters, digits and hyphens, a letter first.</param>
    /// <param name="configure">Changes the settings.</param>
    /// <exception cref="ArgumentException">The name is invalid or taken, or the class is not a service.</exception>
    public MeshBuilder AddService<TService>(string name, Action<ServiceSettings> configure)
        where TService : class => AddService<TService>(name).ConfigureService(name, configure);

    /// <summary>Adds a service that implements a contract, with settings that the deployment can change.</summary>
    /// <typeparam name="TContract">See <see cref="AddService{TContract, TService}()"/>.</typeparam>
    /// <typeparam name="TService">A class with one public constructor.</typeparam>
    /// <param name="configure">Changes the settings.</param>
    /// <exception cref="ArgumentException">Another service has that name.</exception>
    public MeshBuilder AddService<TContract, TService>(Action<ServiceSettings> configure)
        where TContract : class
        where TService : class, TContract
    {
        AddService<TContract, TService>();
        return typeof(TContract).GetCustomAttribute<MeshServiceAttribute>() is { } contract ? ConfigureService(contract.Name, configure) : this;
    }

    /// <summary>Changes settings of a service, also of one that other nodes offer.</summary>
    /// <param name="name">The service's name.</param>
    /// <param name="configure">Changes the settings.</param>
    public MeshBuilder ConfigureService(string name, Action<ServiceSettings> configure)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentNullException.ThrowIfNull(configure);

        var settings = new ServiceSettings();
        configure(settings);
        foreach (var (key, value) in settings.Given())
        {
            HoconTree.Set(_settings, ["mesh", "services", name, key], HoconTree.Text(value, Origin));
        }

        return this;
    }

    /// <summary>Throws at the line that is wrong, so that a fault can name whose code it is.</summary>
    private void ThrowIfConfigured()
    {
        if (IsConfigured)
        {
            throw new InvalidOperationException(
                $"{nameof(Set)} and {nameof(AddHoconFile)} belong to AddMesh of a host's builder. This node has its whole configuration already: "
                + "put the setting there.");
        }
    }
}
