namespace Mesh.Fuzz.Targets;

/// <summary>All targets. Keep them few, because each takes a minute of every run.</summary>
internal static class FuzzTargets
{
    private static readonly Dictionary<string, Func<FuzzTarget>> ByName = new()
    {
        ["frames"] = () => new FramesTarget(),
        ["entries"] = () => new EntriesTarget(),
        ["links"] = () => new LinksTarget(),
        ["pbm"] = () => new PbmTarget(),
        ["control"] = () => new ControlTarget(),
        ["messages"] = () => new MessagesTarget(),
        ["hocon"] = () => new HoconTarget(),
        ["settings"] = () => new SettingsTarget(),
        ["values"] = () => new ValuesTarget(),
        ["upstreams"] = () => new UpstreamsTarget(),
        ["access-log"] = () => new AccessLogTarget(),
        ["headers"] = () => new HeadersTarget(),
    };

    /// <summary>The names of the targets.</summary>
    public static IReadOnlyCollection<string> Names => ByName.Keys;

    /// <summary>Creates the target with this name.</summary>
    public static FuzzTarget Of(string name) => ByName[name]();
}
