using Mesh.Configuration;
using Mesh.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Mesh.Administration;

/// <summary>Registers the log that <c>pbm log</c> reads, and the levels that it changes.</summary>
internal static class LogRegistration
{
    /// <summary>
    /// Keeps the host's log in memory, as filtered by the host. Of ASP.NET Core's own categories it takes warnings and above, and
    /// nothing from the one that would create a scope and an activity for each request if anything listened to it. Operators can change the
    /// host's filters for a time.
    /// </summary>
    public static void AddLogMemory(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => new LogBuffer(
            provider.GetRequiredService<LogOptions>().Kept, provider.GetRequiredService<TimeProvider>()));
        services.AddSingleton<ILoggerProvider>(provider => provider.GetRequiredService<LogBuffer>());
        services.AddLogging(logging => logging
            .AddFilter<LogBuffer>("Microsoft", LogLevel.Warning)
            .AddFilter<LogBuffer>("Microsoft.AspNetCore.Hosting.Diagnostics", LogLevel.None));
        services.TryAddSingleton<LogLevels>();
        services.AddSingleton<IPostConfigureOptions<LoggerFilterOptions>>(provider => provider.GetRequiredService<LogLevels>());
        services.AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>>(provider => provider.GetRequiredService<LogLevels>());
        services.TryAddSingleton<TimedLogLevels>();
    }
}
