using System.Collections;
using System.Collections.Immutable;
using Akka.Configuration;
using Mesh.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>The configuration of a node in a program of its own.</summary>
/// <param name="Hocon">All layers, the highest on top: variables, the host's configuration, files, code, <c>reference.conf</c>.</param>
/// <param name="Unread">Variables that have no effect.</param>
internal sealed record ProgramConfig(Config Hocon, ImmutableArray<UnreadVariable> Unread)
{
    /// <summary>What the host's configuration takes for <c>Mesh:</c>.</summary>
    private const string OfTheHost = "MESH__";

    /// <summary>Reads all layers for a host of this process.</summary>
    internal static ProgramConfig Load(MeshBuilder mesh, IHostApplicationBuilder host) => Load(
        mesh,
        host.Configuration,
        host.Environment.ContentRootPath,
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(one => (string)one.Key, one => (string)one.Value!));

    /// <summary>Reads all layers.</summary>
    /// <param name="mesh">What code has set, and the files that it names.</param>
    /// <param name="host">The host's configuration.</param>
    /// <param name="contentRoot">Where relative paths begin.</param>
    /// <param name="variables">All environment variables that are set.</param>
    /// <exception cref="MeshConfigurationException">A file can't be read; lists every fault.</exception>
    internal static ProgramConfig Load(
        MeshBuilder mesh, IConfiguration host, string contentRoot, IReadOnlyDictionary<string, string> variables)
    {
        var sources = ImmutableArray.CreateBuilder<HoconSource>();
        var unreadable = ImmutableArray.CreateBuilder<string>();
        foreach (var (path, isOptional) in mesh.Files)
        {
            try
            {
                sources.Add(HoconSource.FromFile(Path.Combine(contentRoot, path)) with { Name = path });
            }
            catch (Exception missing) when (isOptional && missing is FileNotFoundException or DirectoryNotFoundException)
            {
                // as the program allows
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
            {
                unreadable.Add(
                    $"Cannot read the configuration file {path}, which was added with AddHoconFile: {fault.Message.TrimEnd('.')}.");
            }
        }

        var (hocon, faults) = MeshConfig.Combine(sources, variables.GetValueOrDefault, mesh.Settings, HostConfiguration.Read(host, variables.Keys));
        return unreadable.Count > 0 || hocon is null
            ? throw new MeshConfigurationException([.. unreadable, .. faults])
            : new(hocon, UnknownVariables.Find(
                sources,
                variables.Keys.Where(name => !name.StartsWith(OfTheHost, StringComparison.OrdinalIgnoreCase)),
                variables.GetValueOrDefault));
    }
}
