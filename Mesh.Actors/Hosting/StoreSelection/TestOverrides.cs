using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.Configuration.Memory;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Distinguishes a test's settings and registrations from the application's. An unknown origin is never the test.</summary>
internal sealed class TestOverrides(IConfiguration configuration, IServiceCollection registrations)
{
    /// <summary>Every factory passes these settings.</summary>
    private static readonly string[] HostKeys = [HostDefaults.ApplicationKey, HostDefaults.ContentRootKey, HostDefaults.EnvironmentKey];

    private Dictionary<string, string?>? _applicationSettings;
    private HashSet<IConfigurationProvider>? _applicationProviders;
    private HashSet<ServiceDescriptor>? _applicationServices;

    public IServiceCollection Registrations => registrations;

    /// <summary>The values of the effective settings that the test has supplied.</summary>
    public IEnumerable<string> Values => configuration.AsEnumerable()
        .Where(setting => !string.IsNullOrWhiteSpace(setting.Value) && HasSupplied(setting.Key))
        .Select(setting => setting.Value!);

    /// <summary>The values in the application's own sources, including overridden values, each with its file name or null.</summary>
    public IEnumerable<(string Value, string? File)> ApplicationValues => LoadedValues.Concat(
        from value in ContentRoot is null ? [] : DevelopmentFile.ReadValues(ContentRoot)
        select (value, (string?)DevelopmentFile.Name));

    /// <summary>The folder of the application's files; null if it is unknown.</summary>
    public string? ContentRoot { get; init; }

    private IEnumerable<(string Value, string? File)> LoadedValues =>
        from setting in configuration.AsEnumerable()
        where !IsAssigned(setting.Key)
        from provider in ApplicationProviders
        let value = provider.TryGet(setting.Key, out var found) ? found : null
        where !string.IsNullOrWhiteSpace(value)
        select (value, GetFile(provider));

    private IEnumerable<IConfigurationProvider> Providers => (configuration as IConfigurationRoot)?.Providers ?? [];

    private IEnumerable<IConfigurationProvider> ApplicationProviders =>
        Providers.Where(provider => _applicationProviders?.Contains(provider) != false);

    public static TestOverrides Watch(IHostApplicationBuilder builder)
    {
        var overrides = new TestOverrides(builder.Configuration, builder.Services) { ContentRoot = builder.Environment.ContentRootPath };
        new HostBuildObserver(builder, overrides.OnApplicationConfigured).Start();
        return overrides;
    }

    public Dictionary<string, string?> CopySettings() => configuration.AsEnumerable()
        .DistinctBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase)
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Records what the application has configured. Later changes are the test's.</summary>
    public void OnApplicationConfigured()
    {
        _applicationSettings = CopySettings();
        _applicationProviders = [.. Providers];
        _applicationServices = [.. registrations];
    }

    public bool HasAdded(ServiceDescriptor registration) => _applicationServices?.Contains(registration) == false;

    public bool HasChanged(string key) => _applicationSettings is { } before && before.GetValueOrDefault(key) != configuration[key];

    /// <summary>Returns the development file that supplies a setting; null for any other source.</summary>
    public string? FindDevelopmentFile(string key) =>
        GetFile(FindProvider(key)) is ("appsettings.json" or DevelopmentFile.Name or "secrets.json") and var file ? file : null;

    /// <summary>Whether a setting has a value that the test has not supplied.</summary>
    public bool IsLeftToApplication(string key) => !string.IsNullOrEmpty(configuration[key]) && !IsAssigned(key) && !HasSupplied(key);

    private static string? GetFile(IConfigurationProvider? provider) =>
        Path.GetFileName((provider as FileConfigurationProvider)?.Source.Path);

    private static bool NameSameStore(string? first, string? second) =>
        first == second || (StoreAddress.Parse(first) is { } address && address == StoreAddress.Parse(second));

    private IConfigurationProvider? FindProvider(string key) => Providers.LastOrDefault(provider => provider.TryGet(key, out _));

    private bool HasSupplied(string key) => (IsArgument(key) || IsOverride(key)) && !RepeatsApplication(key);

    /// <summary>Whether a source of the application, such as an environment variable, has the same value under the same key.</summary>
    /// <remarks>
    /// The key must match, because the application also sees a variable that only the test uses. The excluded providers can carry the
    /// factory's own settings.
    /// </remarks>
    private bool RepeatsApplication(string key) => ApplicationProviders.Any(provider =>
        provider is not (CommandLineConfigurationProvider or ChainedConfigurationProvider or MemoryConfigurationProvider)
        && provider.TryGet(key, out var value) && NameSameStore(value, configuration[key]));

    private bool IsOverride(string key) => FindProvider(key) switch
    {
        MemoryConfigurationProvider provider when _applicationProviders?.Contains(provider) == false => true,
        EnvironmentVariablesConfigurationProvider => false,
        _ => HasChanged(key) && FindDevelopmentFile(key) is null,
    };

    /// <summary>Whether a value comes from <c>UseSetting</c>, which the factory passes on the command line.</summary>
    private bool IsArgument(string key) =>
        !HostKeys.Contains(key, StringComparer.OrdinalIgnoreCase)
        && Providers.OfType<CommandLineConfigurationProvider>().Any(line => line.TryGet(key, out var value) && value == configuration[key])
        && !IsAssigned(key);

    /// <summary>Whether the application's code has assigned a setting. An assignment writes to every provider.</summary>
    private bool IsAssigned(string key) => Providers.FirstOrDefault()?.TryGet(key, out _) == true;
}
