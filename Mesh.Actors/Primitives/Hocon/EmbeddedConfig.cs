using System.Collections.Concurrent;
using Akka.Configuration;

namespace Mesh.Primitives;

/// <summary>Reads the configuration files embedded in this assembly.</summary>
internal static class EmbeddedConfig
{
    private static readonly ConcurrentDictionary<string, Config> Parsed = new();

    /// <summary>Returns the file with this name, which is parsed once for each process.</summary>
    public static Config Read(string name) => Parsed.GetOrAdd(name, Parse);

    private static Config Parse(string name)
    {
        using var stream = typeof(EmbeddedConfig).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(stream);
        return ConfigurationFactory.ParseString(reader.ReadToEnd());
    }
}
