// Command flux makes one reconciliation of a Flux Kustomization with Flux's own library, and with the options that
// kustomize-controller 1.10 passes to it by default.
//
// It reads a JSON request from stdin, and prints what happened to each object as a JSON map.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/normalize"
	"github.com/fluxcd/pkg/ssa/utils"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	controller = "kustomize-controller"
	group      = "kustomize.toolkit.fluxcd.io"
	namespace  = "flux-system"
)

type request struct {
	Kubeconfig string
	// The name of the Kustomization.
	Name string
	// The YAML documents in Git, and those of the previous reconciliation.
	Manifests, Previous string
}

func main() {
	var input request
	check(json.NewDecoder(os.Stdin).Decode(&input))
	manager := connect(input.Kubeconfig)
	objects := read(input.Manifests)
	check(normalize.UnstructuredList(objects))
	manager.SetOwnerLabels(objects, input.Name, namespace)

	applied, err := manager.ApplyAllStaged(context.Background(), objects, applyOptions())
	check(err)
	pruned, err := manager.DeleteAll(context.Background(), without(read(input.Previous), objects), ssa.DeleteOptions{
		PropagationPolicy: meta.DeletePropagationBackground,
		Inclusions:        manager.GetOwnerLabels(input.Name, namespace),
		Exclusions:        map[string]string{group + "/prune": "disabled"},
	})
	check(err)
	applied.Append(pruned.Entries)
	check(json.NewEncoder(os.Stdout).Encode(applied.ToMap()))
}

func connect(kubeconfig string) *ssa.ResourceManager {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	check(err)
	config.QPS = -1
	kube, err := client.New(config, client.Options{})
	check(err)
	poller := polling.NewStatusPoller(kube, kube.RESTMapper(), polling.Options{})
	return ssa.NewResourceManager(kube, poller, ssa.Owner{Field: controller, Group: group})
}

// Flux takes over the fields of these managers, which it matches by prefix, and so removes those that Git does not set.
func applyOptions() ssa.ApplyOptions {
	options := ssa.DefaultApplyOptions()
	options.Cleanup.Annotations = []string{"kubectl.kubernetes.io/last-applied-configuration"}
	options.Cleanup.FieldManagers = []ssa.FieldManager{{Name: "kubectl", OperationType: meta.ManagedFieldsOperationApply}}
	for _, name := range []string{"kubectl", "before-first-apply", controller} {
		updater := ssa.FieldManager{Name: name, OperationType: meta.ManagedFieldsOperationUpdate}
		options.Cleanup.FieldManagers = append(options.Cleanup.FieldManagers, updater)
	}
	return options
}

func read(documents string) []*unstructured.Unstructured {
	objects, err := utils.ReadObjects(strings.NewReader(documents))
	check(err)
	return objects
}

func without(all, kept []*unstructured.Unstructured) (rest []*unstructured.Unstructured) {
	isKept := map[string]bool{}
	for _, object := range kept {
		isKept[utils.FmtUnstructured(object)] = true
	}
	for _, object := range all {
		if !isKept[utils.FmtUnstructured(object)] {
			rest = append(rest, object)
		}
	}
	return rest
}

func check(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
