using System.Collections.Immutable;
using System.Text.Json;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary><c>mesh services</c>: the services of the cluster, the nodes that offer them, and whether their rings agree.</summary>
internal static class ServicesCommand
{
    private static readonly ImmutableArray<OutputColumn> Columns =
    [
        new("SERVICE"), new("KIND"), new("AFFINITY"), new("POLICY"), new("NODES", true), new("AGREE"),
    ];

    public static CommandDefinition Definition { get; } = new(
        "services",
        "Lists the services with their kind, affinity, policy and nodes, and shows whether the nodes agree on each ring.",
        [],
        Run)
    { Role = PbmRole.Viewer };

    private static IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var state = context.Services.GetRequiredService<IMeshState>();
        var document = ServicesDocument.Of(state);
        return Output.Only(JsonSerializer.SerializeToNode(document, StateJson.RelaxedEscaping.ServicesDocument)!, Parts(document));
    }

    private static IEnumerable<OutputPart> Parts(ServicesDocument document) => document.Services is []
        ? [Output.LineOf("This node knows of no member that offers a service.")]
        :
        [
            .. Output.Table(Columns, document.Services.Select(Row)),
            Output.LineOf(""),
            .. document.Services.GroupBy(service => service.RingDigest, StringComparer.Ordinal).SelectMany(Offer),
        ];

    private static ImmutableArray<OutputSpan> Row(ServiceDocument service)
    {
        var agreement = AgreementOf(service);
        return
        [
            new(service.Name, Tone.Strong),
            service.Kind,
            service.Affinity,
            service.Policy,
            $"{service.Members.Length}",
            new(agreement.Count, agreement.Others is [] ? Tone.Plain : Tone.Bad),
        ];
    }

    // Services offered by the same nodes have equal rings: their nodes are listed once.
    private static IEnumerable<OutputPart> Offer(IEnumerable<ServiceDocument> alike)
    {
        var services = alike.ToArray();
        var names = string.Join(", ", services.Select(service => service.Name));
        var offer = $"Ring {services[0].RingDigest} of {names}: offered by {string.Join(", ", services[0].Members)}";
        return
        [
            .. LabelledText.Paragraph(offer),
            .. services.SelectMany(service => AgreementOf(service).Others.SelectMany(report => LabelledText.Paragraph(
                $"{report.Node} uses a different ring for {service.Name}: {report.Digest}", Tone.Bad))),
        ];
    }

    private static RingAgreementText AgreementOf(ServiceDocument service) =>
        RingAgreementText.Of(service.RingDigest, service.Members, service.Digests);
}
