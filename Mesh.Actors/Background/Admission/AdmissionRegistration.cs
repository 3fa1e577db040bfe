using Mesh.Keys;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Background;

/// <summary>Registers the components that admit new rows.</summary>
internal static class AdmissionRegistration
{
    public static void AddAdmission(this IServiceCollection services)
    {
        services.AddSingleton<DelayCounts>();
        services.AddSingleton<DelayAuthorization>();
        services.AddSingleton<SenderChecks>();
        services.AddSingleton<AdmissionReports>();
        services.AddSingleton<Func<TypedServiceSet>>(provider => provider.GetRequiredService<TypedServiceSet>); // the services need the admitter
        services.AddSingleton<Admitter>();
    }
}
